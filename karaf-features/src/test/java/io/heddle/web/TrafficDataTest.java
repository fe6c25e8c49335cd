package io.heddle.web;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.observation.Traffic;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.MemberTraffic;
import io.heddle.v1.NamedRow;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.ObservedConnection.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The map of 1,000 pods in 50 namespaces, each of which calls the next namespace. */
class TrafficDataTest {
  private static ConnectionEnd.Builder pod(int number) {
    var row =
        NamedRow.newBuilder()
            .setKind("LogicalSwitchPort")
            .setUuid(new UUID(0, number).toString())
            .setName("team-%d/pod-%d".formatted(number / 20, number));
    var address = "10.7.%d.%d".formatted(number >> 8, number & 255);
    return ConnectionEnd.newBuilder().setPod(true).setRow(row).setAddress(address);
  }

  private static ObservedConnection sum(int from, int port, Verdict verdict, String cause) {
    return ObservedConnection.newBuilder()
        .setId(from + cause + port)
        .setSource(pod(from))
        .setDestination(pod((from + 20) % 1_000))
        .setProtocol("tcp")
        .setPort(port)
        .setVerdict(verdict)
        .setCause(cause)
        .setPackets(1)
        .build();
  }

  private static Page.TrafficMap map(String query) {
    var member = MemberTraffic.newBuilder();
    for (int i = 0; i < 1_000; i++) {
      member.addSums(sum(i, 443, Verdict.ACCEPTED, "allowed-from-port"));
      member.addSums(sum(i, 443, Verdict.ACCEPTED, "allowed-to-port"));
      member.addSums(sum(i, 23, Verdict.ACCEPTED, "allowed-from-port"));
      member.addSums(sum(i, 23, Verdict.DROPPED, "dropped-to-port"));
    }
    var traffic = Traffic.of(List.of(member.build()), List.of(), Snapshot.empty());
    return TrafficData.of(traffic, Snapshot.empty(), Request.of(query, Optional.empty()));
  }

  @Test
  void theOverviewIsBoundedAndHasBothVerdicts() {
    var map = map("");
    assertEquals(List.of(50, 100), List.of(map.getAllNodes(), map.getAllEdges()));
    assertEquals(WebLimits.EDGES, map.getEdgesCount());
    assertEquals(
        WebLimits.EDGES / 2,
        map.getEdgesList().stream().filter(Page.TrafficEdge::getRefused).count());
  }

  @Test
  void aConnectionCountsOnceWithItsLastVerdict() {
    var map = map("node=namespace:team-7&edge=namespace:team-7!namespace:team-8");
    assertEquals(
        List.of(
            "namespace:team-6!namespace:team-7 [tcp/23] 20 0",
            "namespace:team-6>namespace:team-7 [tcp/443] 20 0",
            "namespace:team-7!namespace:team-8 [tcp/23] 20 20",
            "namespace:team-7>namespace:team-8 [tcp/443] 20 0"),
        map.getEdgesList().stream()
            .map(
                edge ->
                    "%s %s %d %d"
                        .formatted(
                            edge.getId(),
                            edge.getServicesList(),
                            edge.getPackets(),
                            edge.getLinesCount()))
            .toList());
  }
}
