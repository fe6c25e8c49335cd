package io.heddle.framework.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.model.Rotation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each version of a layer keeps its units and totals, and knows how it differs from any other. */
class UnitsTest {
  @Test
  void versionsBehaveLikeCopiesOfAMap() {
    var random = Rotation.random(7);
    var map = new HashMap<UnitKey, Unit>();
    var versions = new ArrayList<>(List.of(Units.NONE));
    var copies = new ArrayList<>(List.of(Set.<Unit>of()));
    for (int i = 0; i < 1_000; i++) {
      var key = new UnitKey("Ports", random.nextInt(2), random.nextInt(40), new Layer.Pipeline());
      var table = random.nextBoolean() ? Table.SWITCH_IN_CLASSIFY : Table.SWITCH_IN_TRACK;
      var flow = Flow.of(table, 1, Match.ALL, new Action.ZoneOwner(1 + random.nextInt(20), 7));
      var unit =
          map.compute(key, (k, old) -> random.nextBoolean() ? new Unit(k, List.of(flow)) : null);
      var now =
          unit == null
              ? new Units(versions.get(i), List.of(), List.of(key))
              : new Units(versions.get(i), List.of(unit), List.of());
      versions.add(now);
      copies.add(Set.copyOf(map.values()));

      int earlier = Math.max(0, i - random.nextInt(5));
      assertHas(copies.get(earlier), versions.get(earlier));
      var followed = new HashSet<>(copies.get(earlier));
      now.changesSince(
          versions.get(earlier),
          (one, sign) -> assertTrue(sign > 0 ? followed.add(one) : followed.remove(one)));
      assertHas(followed, now);
    }
  }

  private static void assertHas(Set<Unit> expected, Units layer) {
    assertEquals(expected, Sets.newHashSet(layer));
    var flows = expected.stream().flatMap(unit -> unit.flows().stream()).toList();
    assertEquals(FlowSum.of(flows), layer.sum());
    assertEquals(Sets.filter(Set.copyOf(flows), Units::showsZones), Sets.newHashSet(layer.zoned()));
    var needs = HashMultiset.<Action>create();
    layer.forEachNeed(needs::add);
    assertEquals(HashMultiset.create(Lists.transform(flows, flow -> flow.actions().get(0))), needs);
  }
}
