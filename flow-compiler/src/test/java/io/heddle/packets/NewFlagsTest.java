package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.Table;
import io.heddle.model.MemoryStore;
import io.heddle.model.Thorough;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The free bits can take flags that last through the whole pipeline. */
class NewFlagsTest {
  private static final List<Integer> FREE = List.of(3, 4, 19, 29);

  /** Uses all flags and a network with route tables, and returns the number of new flags. */
  public static final class Trial implements Supplier<Integer> {
    @Override
    public Integer get() {
      var all = Match.ALL;
      var added = Arrays.stream(Flag.values()).filter(Trial::added).toList();
      for (var flag : added) {
        var own = Register.of(flag);
        assertEquals(List.of(own), Register.all().stream().filter(own::shares).toList());
        all = all.and(flag, true);
      }
      Flow.of(Table.TUNNEL_IN, 1, all, added.stream().map(Action::clear).toList());
      var bits =
          added.stream()
              .filter(flag -> flag.field() == Field.ROUTE_TABLE)
              .map(Flag::bit)
              .reduce(Bits.ZERO, Bits::or);
      var flows = routedFlows();
      assertTrue(flows.stream().anyMatch(flow -> flow.match().get(Field.ROUTE_TABLE).isPresent()));
      flows.forEach(flow -> assertFalse(used(flow).overlaps(bits), flow::toString));
      return added.size();
    }

    private static boolean added(Flag flag) {
      return flag.name().startsWith("ADDED_");
    }

    /** The bits that a flow matches or loads in the field that flags share with route tables. */
    private static Bits used(Flow flow) {
      var matched = flow.match().get(Field.ROUTE_TABLE).map(Match.Masked::mask).orElse(Bits.ZERO);
      return matched.or(loaded(flow.actions()));
    }

    private static Bits loaded(List<Action> actions) {
      var bits = Bits.ZERO;
      for (var action : actions) {
        if (action instanceof Action.Load load && load.field() == Field.ROUTE_TABLE) {
          bits = bits.or(Bits.ones(load.width()).shiftLeft(load.offset()));
        } else if (action instanceof Action.Clone clone) {
          bits = bits.or(loaded(clone.actions()));
        }
      }
      return bits;
    }

    /** Plays a file, whose results must stay, and returns the flows at its end. */
    private static List<Flow> routedFlows() {
      var scene = new TestScene(new MemoryStore(), new Checks(new Liveness()));
      try {
        var script = Script.read(Script.FOLDER.resolve("router-routes.packets"));
        script.entries().forEach(entry -> assertEquals(entry, script.play(entry, scene)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return scene.network().chassis().stream()
          .flatMap(scene.network()::plan)
          .flatMap(unit -> unit.flows().stream())
          .toList();
    }
  }

  @Test
  void fourBitsAreFree() {
    var taken = Arrays.stream(Flag.values()).map(Flag::number).toList();
    assertEquals(
        FREE,
        IntStream.range(0, Integer.SIZE).boxed().filter(bit -> !taken.contains(bit)).toList());
  }

  @Test
  @Thorough
  void allFreeFlagsCanBeDeclared(@TempDir Path folder) throws Exception {
    var added =
        FREE.stream()
            .map("ADDED_%1$d(%1$d, Table.PHYSICAL_IN, Table.MIRROR_OUT),"::formatted)
            .collect(Collectors.joining());
    try (var changed = new ChangedSource(Flag.class, "public enum Flag {", added, folder)) {
      assertEquals(FREE.size(), changed.result(Trial.class));
    }
  }
}
