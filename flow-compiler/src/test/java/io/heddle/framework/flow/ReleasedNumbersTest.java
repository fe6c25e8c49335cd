package io.heddle.framework.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Numbers that switches have from a released version keep their meaning. */
class ReleasedNumbersTest {

  @Test
  void noNumberChanges() {
    assertListed("table", Table.all().stream(), Table::number);
    // FlagPaths demands a line for each shared flag that outlives a pass.
    var kept = ReleasedNumbers.of("flag").keySet();
    assertListed(
        "flag",
        Arrays.stream(Flag.values()).filter(flag -> !flag.isShared() || kept.contains(flag.name())),
        Flag::number);
    assertListed("mark", Arrays.stream(Mark.values()), Mark::number);
    assertListed("reason", Arrays.stream(Punt.values()), Punt::number);
    assertListed("meter", Arrays.stream(Meter.values()), meter -> meter.id(Meter.SHARED));
  }

  private static <T> void assertListed(String kind, Stream<T> all, ToIntFunction<T> number) {
    var now = new TreeMap<String, Integer>();
    all.forEach(one -> now.put(one.toString(), number.applyAsInt(one)));
    var released = ReleasedNumbers.of(kind);
    released.forEach(
        (name, listed) -> assertEquals(listed, now.get(name), kind + " " + name + " is released"));
    now.keySet().removeAll(released.keySet());
    assertEquals(Map.of(), now, "add each new " + kind + " to " + ReleasedNumbers.FILE);
  }
}
