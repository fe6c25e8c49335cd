package io.heddle.kubernetes;

import static io.heddle.kubernetes.SimulatedApi.at;
import static io.heddle.kubernetes.SimulatedApi.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.kubernetes.StartedPods.Workload;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.model.Seeds;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Creates, edits and deletes objects under running pods, while controllers restart, stores are lost
 * and nodes fail, drain, change their addresses and register again. A running pod keeps what it got
 * at its start, no packet passes between tenants, and a pod works or has an event. The model is
 * {@link StartedPods}, {@link GatewayHistory} and {@link HolderHistory}.
 */
class RandomEditsTest {
  private static final int STEPS = 50;

  private final SimulatedApi api = new SimulatedApi();
  private final StartedPods pods = new StartedPods(api);
  private final GatewayHistory gateways = new GatewayHistory(api);
  private final HolderHistory holders = new HolderHistory(api);
  private RandomEdits edits;
  private boolean followed;

  @ParameterizedTest
  @Seeds(
      value = 8,
      kept = {
        65, 128, 160, 5031, 7001, 700086, 700105, 710096, 710802, 720466, 940041, 154621847,
        154621864
      })
  void runningPodsKeepTheirNetworks(long seed) {
    edits = new RandomEdits(seed, api, pods);
    try {
      api.settle();
      long rows = rows();
      edits.start();
      api.settle();
      for (int step = 0; step < STEPS; step++) {
        step();
      }
      checkPackets();
      checkNewTenant();
      uninstall();
      assertEquals(rows, rows(), "the rows at the end");
    } catch (AssertionError | RuntimeException failure) {
      var story = String.join("\n", edits.story);
      throw new AssertionError(
          "seed %d: %s\n%s\n%s".formatted(seed, failure, story, api.traced.cluster.faults()),
          failure);
    }
  }

  /** Each restart is then a change of leader. */
  @ParameterizedTest
  @Seeds(8)
  void soDoTheyWhenFollowersTakeOver(long seed) {
    followed = true;
    runningPodsKeepTheirNetworks(seed);
    api.traced.cluster.addFollower();
    api.traced.cluster.restart();
    api.traced.cluster.restart();
    assertTrue(api.traced.cluster.takeovers() > 0);
  }

  private void step() {
    if (followed) {
      api.traced.cluster.addFollower();
    }
    var before = pods.working();
    do {
      edits.edit();
    } while (edits.chance(3));
    var forgotten = new HashSet<String>();
    if (edits.chance(16)) {
      edits.story.add("== the store is lost");
      pods.storeIsLost();
      for (var one : before) {
        if (one.forgotten || gateways.isReplaced(one.network())) {
          forgotten.add(one.network());
        }
      }
      api.loseStore();
      holders.forget();
      gateways.check(
          networks(before),
          network -> forgotten.contains(network) || !networks(before).contains(network));
    } else {
      boolean restarts = edits.chance(8);
      edits.story.add(restarts ? "== the controller restarts" : "==");
      if (restarts) {
        api.restart();
      } else {
        api.settle();
      }
      gateways.check(networks(before), network -> false);
    }
    pods.check();
    holders.check();
    api.settle();
    pods.checkFinalizers();
    var faults = api.traced.cluster.faults();
    assertFalse(faults.toString().contains("Heddle refuses"), faults::toString);
    if (edits.chance(16)) {
      edits.story.add("== a restart must change nothing");
      api.traced.assertRestartChangesNothing();
    }
  }

  private Set<String> networks(List<Workload> before) {
    return before.stream()
        .filter(pods.all::containsValue)
        .map(Workload::network)
        .collect(Collectors.toSet());
  }

  /**
   * Sends packets through the compiled flows, to the addresses that the pods got at their start.
   */
  private void checkPackets() {
    var working = pods.working();
    if (working.isEmpty()) {
      return;
    }
    var server = edits.pick(working);
    var namespace = server.pod.namespace();
    var status = at(api.get(server.pod).orElseThrow(), "status").getAsJsonArray("podIPs");
    edits.apply(
        Manifests.service(namespace + "/web", "clusterIPs: [10.96.0.9], ports: [{port: 80}]")
            + Manifests.slice(
                namespace + "/web",
                "{addresses: [%s], nodeName: %s, targetRef: {name: %s}}"
                    .formatted(
                        status.get(0).getAsJsonObject().get("ip"),
                        server.node,
                        server.pod.name())));
    api.settle();
    boolean closed =
        at(api.get(server.pod).orElseThrow(), "metadata", "labels").has("closed")
            && api.get(id(ObjectKind.NETWORK_POLICY, namespace + "/closed")).isPresent();
    var address = edits.pick(server.interfaces.get(StartedPods.FIRST).ips());
    for (var client : working) {
      if (!client.equals(server)) {
        var ips = client.interfaces.get(StartedPods.FIRST).ips();
        boolean expected = client.network().equals(server.network()) && !closed;
        if (!ips.contains(address) && (ips.size() > 1 || !address.contains(":"))) {
          assertEquals(
              expected, arrives(client, address, server), client.name + " to " + server.name);
        }
        assertEquals(
            expected, arrives(client, "10.96.0.9", server), client.name + " to the service");
      }
    }
    assertTrue(api.traced.receiver(server.name + " 203.0.113.9 tcp 80").startsWith("k8s.node/"));
  }

  private boolean arrives(Workload client, String address, Workload server) {
    return api.traced.trace(client.name + " " + address + " tcp 80").legs().stream()
        .flatMap(leg -> leg.trace().arrivals().stream())
        .map(arrival -> arrival.to().logicalPort())
        .anyMatch(port -> port.equals(server.name) || port.startsWith(server.pod.path() + "/"));
  }

  /** An event is not always the right result: when the old pods are gone, new ones must start. */
  private void checkNewTenant() {
    List.copyOf(pods.all.values()).forEach(edits::deletePod);
    edits.delete(id(ObjectKind.SERVICE_CIDR, "later"), false);
    edits.delete(id(ObjectKind.NETWORK, "red/net"), false);
    edits.delete(id(ObjectKind.NETWORK, "red/more"), false);
    api.settle();
    assertEquals("", api.uid(id(ObjectKind.NETWORK, "red/net")), "a network without pods remains");
    edits.apply(Manifests.tenant("red", "Layer3") + edits.readyNode(1, ""));
    edits.addPlainPod("red", "n1");
    api.settle();
    pods.check();
    assertEquals(List.of("red/net"), pods.working().stream().map(Workload::network).toList());
  }

  private void uninstall() {
    edits.apply(
        Manifests.object(
            "Pod",
            "heddle-system/heddle-node-1",
            "app.kubernetes.io/name: heddle, app.kubernetes.io/component: node",
            "spec: {hostNetwork: true, containers: [{env: [{name: REMOVE, value: 'true'}]}]}"));
    api.settle();
    api.ids().forEach(api::delete);
    assertEquals(List.of(), api.ids(), "the objects that wait for Heddle");
    api.settle();
  }

  private long rows() {
    return api.traced.store.snapshot().allRows().values().stream()
        .flatMap(rows -> rows.values().stream())
        .filter(OwnedRows::isOwned)
        .count();
  }
}
