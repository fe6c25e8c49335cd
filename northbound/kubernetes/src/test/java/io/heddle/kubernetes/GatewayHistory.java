package io.heddle.kubernetes;

import static io.heddle.kubernetes.SimulatedApi.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouterPort;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The part of the model of {@link RandomEditsTest} about link addresses and gateways. */
final class GatewayHistory {
  static final String LABEL = "k8s.heddle.io/tenant-gateway";

  private record Exit(String uid, String link, String gateway) {}

  private final SimulatedApi api;
  private Map<String, Exit> exits = Map.of();

  GatewayHistory(SimulatedApi api) {
    this.api = api;
  }

  /**
   * @param running the networks that have had running pods since the last check
   * @param forgotten whether a network may have lost its link address
   */
  void check(Set<String> running, Predicate<String> forgotten) {
    var now = read();
    var working = workingNodes();
    now.forEach(
        (network, exit) -> {
          assertTrue(
              working.isEmpty() || working.contains(exit.gateway),
              () -> network + " has the gateway " + exit.gateway + ", and not one of " + working);
          var notes =
              api.traced.cluster.port("k8s.node/" + exit.gateway).orElseThrow().getExternalIdsMap();
          assertEquals(
              1,
              notes.entrySet().stream()
                  .filter(note -> note.getKey().startsWith("heddle-host:link:"))
                  .filter(note -> note.getValue().contains('"' + exit.link + '"'))
                  .count(),
              "the owners of " + exit.link);
          exits.forEach(
              (other, former) -> {
                if (forgotten.test(other)) {
                  return;
                } else if (other.equals(network) && running.contains(network)) {
                  assertEquals(former.link, exit.link, "the link address of " + network);
                  assertTrue(
                      former.gateway.equals(exit.gateway) || !working.contains(former.gateway),
                      network + " has left its working gateway " + former.gateway);
                } else if (!other.equals(network)) {
                  assertNotEquals(former.link, exit.link, network + " has the link of " + other);
                }
              });
        });
    exits = now;
  }

  /** Whether a network's object has changed since the last check, or is missing. */
  boolean isReplaced(String network) {
    var uid = api.uid(StartedPods.networkId(network));
    return uid.isEmpty() || !exits.containsKey(network) || !exits.get(network).uid.equals(uid);
  }

  private Map<String, Exit> read() {
    var snapshot = api.traced.store.snapshot();
    var found = new HashMap<String, Exit>();
    for (var row : snapshot.rows(LogicalRouterPort.class).values()) {
      var network = row.name().replaceFirst("^k8s.tenant/(.*):out$", "$1");
      snapshot
          .values(GatewayChassis.class, "router_ports", row.uuid().toString())
          .max(Comparator.comparingInt(GatewayChassis::getPriority))
          .ifPresent(
              active ->
                  found.put(
                      network,
                      new Exit(
                          api.uid(StartedPods.networkId(network)),
                          row.as(LogicalRouterPort.class).getNetworks(0).replaceFirst("/.*", ""),
                          active.getChassisName())));
    }
    return found;
  }

  private List<String> workingNodes() {
    var nodes = api.ids().stream().filter(id -> id.kind() == ObjectKind.NODE).toList();
    var labelled =
        nodes.stream().filter(id -> at(node(id), "metadata", "labels").has(LABEL)).toList();
    return (labelled.isEmpty() ? nodes : labelled)
        .stream()
            .filter(
                id ->
                    node(id).toString().contains("\"True\"") && !at(node(id), "spec").has("taints"))
            .map(ObjectId::name)
            .toList();
  }

  private JsonObject node(ObjectId id) {
    return api.get(id).orElseThrow();
  }
}
