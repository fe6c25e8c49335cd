package io.heddle.framework.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Numbers that switches have from a released version keep their meaning. */
class ReleasedNumbersTest {
  private static final Path NUMBERS =
      SourceTree.path("flow-compiler/src/test/resources/released-numbers.txt");

  @Test
  void noNumberChanges() throws IOException {
    assertListed("table", Table.all().stream(), Table::number);
    assertListed("flag", Arrays.stream(Flag.values()), Flag::number);
    assertListed("mark", Arrays.stream(Mark.values()), Mark::number);
    assertListed("reason", Arrays.stream(Punt.values()), Punt::number);
    assertListed("meter", Arrays.stream(Meter.values()), meter -> meter.id(Meter.SHARED));
  }

  private static <T> void assertListed(String kind, Stream<T> all, ToIntFunction<T> number)
      throws IOException {
    var now = new TreeMap<String, Integer>();
    all.forEach(one -> now.put(one.toString(), number.applyAsInt(one)));
    var released = listed(kind);
    released.forEach(
        (name, listed) -> assertEquals(listed, now.get(name), kind + " " + name + " is released"));
    now.keySet().removeAll(released.keySet());
    assertEquals(Map.of(), now, "add each new " + kind + " to " + NUMBERS);
  }

  /** An older member that takes a switch over would never delete flows there. */
  @Test
  void noFlowIsWrittenWhereOlderVersionsExpectLearnedOnes() throws IOException {
    listed("formerly-learned")
        .forEach(
            (name, number) ->
                assertTrue(
                    Table.of(number).map(Table::learned).orElse(true),
                    () -> "older versions ignore table " + number));
  }

  /** Such a packet may be dropped, or pass some tables twice. */
  @Test
  void aPacketThatResumesDuringAnUpgradeSkipsNoTable() throws IOException {
    var tables = listed("table");
    listed("formerly-resumed")
        .forEach(
            (name, number) ->
                assertTrue(
                    Table.of(number).map(Table::learned).orElse(true) || number <= tables.get(name),
                    () -> "packets for " + name + " would resume in table " + number));
  }

  /** The numbers of one kind, by name. */
  private static Map<String, Integer> listed(String kind) throws IOException {
    var numbers = new TreeMap<String, Integer>();
    for (var line : Files.readAllLines(NUMBERS)) {
      var words = List.of(line.split(" ", -1));
      if (words.get(0).equals(kind)) {
        numbers.put(words.get(2), Integer.valueOf(words.get(1)));
      }
    }
    assertTrue(numbers.size() > 1, () -> NUMBERS + " lists no " + kind);
    return numbers;
  }
}
