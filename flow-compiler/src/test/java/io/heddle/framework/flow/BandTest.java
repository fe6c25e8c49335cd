package io.heddle.framework.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.FilterTables.QosBands;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.model.Thorough;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Flows in tables that several topics write name their band. */
@Thorough
class BandTest {
  @Test
  void aFlowStaysWithinItsBand() {
    assertEquals(100, Flow.of(Table.LOCATE, LocateBands.GROUPS, Match.ALL).priority());
    assertEquals(101, Flow.of(Table.LOCATE, LocateBands.GROUPS.top(), Match.ALL).priority());
    for (int steps : List.of(-1, 2)) {
      var outside = LocateBands.GROUPS.plus(steps);
      refused("outside its band", () -> Flow.of(Table.LOCATE, outside, Match.ALL));
    }
  }

  @Test
  void aBandBelongsToItsTable() {
    // LOCATE has a band with the same number.
    refused("another table", () -> Flow.of(Table.LOCATE, UplinkBands.PHYSICAL_NETWORK, Match.ALL));
    refused("another table", () -> Flow.of(Table.SPEAK, LocateBands.PORTS, Match.ALL));
  }

  @Test
  void featuresCannotEmitBarePrioritiesForTablesWithBands() {
    refused("none of its table's bands", () -> emit(Flow.of(Table.LOCATE, 50, Match.ALL)));
    var bare = Flow.of(Table.UPLINK, Priority.of(50), Match.ALL);
    refused("none of its table's bands", () -> emit(bare.proceed().with(Match.ALL, List.of())));
    var named = Flow.of(Table.UPLINK, UplinkBands.OTHERS, Match.ALL);
    emit(named.proceed().with(Match.ALL, List.of()));
    emit(Flow.onMiss(Table.UPLINK));
    emit(Flow.of(Table.SPEAK, 50, Match.ALL));
  }

  @Test
  void bandsAreDeclaredFromTheHighestAndDoNotOverlap() throws IOException {
    for (var table : Table.all().stream().filter(Table::hasBands).toList()) {
      var bands = table.bands().orElseThrow();
      var byName = new HashMap<String, Band>();
      bands.names().forEach((band, name) -> byName.put(name, band));
      int above = 0x10000;
      for (var name : new Comments(bands.declaration()).constants()) {
        var band = byName.remove(name);
        // These need all priorities.
        boolean around = band == QosBands.RULES;
        assertTrue(around || band.top().value() < above, table + " " + name);
        assertTrue(band.value() <= band.top().value(), table + " " + name);
        assertTrue(band.value() > 0 || table.miss().isEmpty(), "the miss flow has priority 0");
        above = band.value();
      }
      assertEquals(List.of(), List.copyOf(byName.keySet()), "each band has a comment");
    }
  }

  private static void emit(Flow flow) {
    new Emission.Sink().flow(new Layer.Pipeline(), flow);
  }

  private static void refused(String reason, Executable action) {
    var message = assertThrows(IllegalArgumentException.class, action).getMessage();
    assertTrue(message.contains(reason), message);
  }
}
