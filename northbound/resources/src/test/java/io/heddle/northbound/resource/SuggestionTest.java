package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.observation.Traffic;
import io.heddle.northbound.suggestion.Suggestion;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.MemberTraffic;
import io.heddle.v1.NamedRow;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.api.SuggestRulesRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Suggested rules for samples that real hosts rarely send. */
class SuggestionTest {
  private final TestCluster cluster = new TestCluster();

  private static ObservedConnection toDb(String source, String protocol, int port) {
    var db = NamedRow.newBuilder().setKind("LogicalSwitchPort").setName("db");
    return ObservedConnection.newBuilder()
        .setId(source + protocol + port)
        .setSource(ConnectionEnd.newBuilder().setAddress(source))
        .setDestination(ConnectionEnd.newBuilder().setAddress("10.0.1.5").setRow(db))
        .setNetwork(NamedRow.newBuilder().setKind("LogicalSwitch").setName("prod"))
        .setProtocol(protocol)
        .setPort(port)
        .setVerdict(ObservedConnection.Verdict.ACCEPTED)
        .setCause("allowed-to-port")
        .setPackets(1)
        .build();
  }

  @Test
  void onePacketOpensNeitherAllPortsNorAllProtocols() {
    cluster.declare(
        """
        - network: {name: prod, subnets: [10.0.1.0/24]}
        - port: {name: db, network: prod, addresses: [10.0.1.5]}
        """);
    var member =
        MemberTraffic.newBuilder()
            .addSums(toDb("192.0.2.1", "tcp", 5432))
            .addSums(toDb("192.0.2.2", "tcp", 0))
            .addSums(toDb("192.0.2.3", "47", 0))
            .addSums(toDb("192.0.2.4", "icmp", 0));
    var traffic = Traffic.of(List.of(member.build()), List.of(), cluster.rows());
    var request = SuggestRulesRequest.newBuilder().setNetwork("prod").build();
    var file = Suggestion.of(request, traffic, cluster.rows()).getFile();
    assertEquals(
        List.of(
            "- rule: {target: db, verdict: allow, protocol: icmp, from: 192.0.2.4}  # seen once",
            "- rule: {target: db, verdict: allow, protocol: tcp, ports: 5432, from: 192.0.2.1}  # seen once"),
        file.lines().filter(line -> line.contains("verdict: allow")).toList());
    assertTrue(
        file.contains("IP protocol 47 from 192.0.2.3 to db, tcp/0 from 192.0.2.2 to db"), file);
    cluster.declare(file);
  }
}
