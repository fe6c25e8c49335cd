package io.heddle.packets;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.compiler.Network;
import io.heddle.compiler.TestNetwork;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Flow;
import io.heddle.model.Depth;
import io.heddle.model.Seeds;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;

/** After any changes to address sets, the flows and problems are those of a new compilation. */
class AddressSetChangesTest {
  private static final List<String> MATCHES =
      List.of(
          "ip4.src == $x && tcp.dst == {1, 2}",
          "ip6.dst == $x",
          "ip4.src == $x && ip4.dst == $y",
          "ip4.dst != $y && udp");

  private final TestNetwork world = TestNetwork.of(1, 2, 1);

  private static String text(Random random) {
    int number = random.nextInt(150);
    return switch (random.nextInt(10)) {
      case 0 -> "wrong" + number;
      case 1 -> "fd00::" + number;
      case 2 -> "10.0.0." + number + "/30";
      default -> "10.0.0." + number;
    };
  }

  /** Sets become small and large, and appear and disappear. */
  private Operation change(String name, Random random) {
    var row =
        world.snapshot().rows(AddressSet.class).values().stream()
            .filter(set -> set.name().equals(name))
            .findAny();
    if (row.isPresent() && random.nextInt(20) == 0) {
      return Edit.delete(AddressSet.class, row.get().uuid());
    }
    var texts = new ArrayList<String>();
    row.ifPresent(set -> texts.addAll(set.as(AddressSet.class).getAddressesList()));
    int at = random.nextInt(texts.size() + 1);
    switch (random.nextInt(5)) {
      case 0 -> Collections.shuffle(texts, random);
      case 1 -> texts.subList(at, at + random.nextInt(texts.size() - at + 1)).clear();
      case 2 -> texts.add(at, text(random));
      default -> {
        for (int more = random.nextInt(40); more > 0; more--) {
          texts.add(random.nextInt(texts.size() + 1), text(random));
        }
      }
    }
    return Edit.put(AddressSet.newBuilder().setName(name).addAllAddresses(texts).build());
  }

  private static Set<Flow> flows(Network network) {
    return network.chassis().stream()
        .flatMap(network::plan)
        .flatMap(unit -> unit.flows().stream())
        .collect(toSet());
  }

  @ParameterizedTest
  @Seeds(2)
  void incrementalEqualsFromScratch(long seed) {
    for (int i = 0; i < MATCHES.size(); i++) {
      var rule = Acl.newBuilder().addSwitches("s0").setDirection("to-lport").setAction("drop");
      world.commit(Edit.put(rule.setPriority(i).setMatch(MATCHES.get(i)).build()));
    }
    var random = new Random(seed);
    for (int step = 0; step < Depth.choose(20, 80); step++) {
      world.commit(change(random.nextBoolean() ? "x" : "y", random));
      var fresh = Network.of(Features.ALL, world.snapshot());
      assertEquals(flows(fresh), flows(world.network()), "step " + step);
      assertEquals(Set.copyOf(fresh.problems()), Set.copyOf(world.network().problems()));
    }
  }
}
