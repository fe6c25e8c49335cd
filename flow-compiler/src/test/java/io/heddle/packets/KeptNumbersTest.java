package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.migration.KeptZones;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.KeptNumbers;
import io.heddle.v1.KeptZone;
import io.heddle.v1.LogicalRouter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Hosts with OVN's tunnel ports and its two zones for each router deliver the same packets as other
 * hosts. The expected packets are those of the data files, which are checked on OVN.
 */
class KeptNumbersTest {
  /** Above the numbers that the files' interfaces get. */
  private static final int FIRST = 2_000;

  /**
   * The lines of files that two zones cannot serve, as in OVN; docs/migration.md lists the case: a
   * router on the way sends an error.
   */
  private static final Map<String, List<Integer>> KNOWN = Map.of("nat-errors", List.of(53));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nat",
        "nat-errors",
        "nat-floating",
        "nat-floating-services",
        "nat-forced",
        "nat-gateway-replies",
        "nat-gateway-routers",
        "balancer-outside",
        "balancer-routers",
        "balancer-routers-options",
        "mirrors",
        "gateway-failover",
        "ovn-dialect"
      })
  void packetsFareTheSame(String file) throws IOException {
    var script = Script.read(Script.FOLDER.resolve(file + ".packets"));
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    scene.perform("row ClusterVersion version=" + FormatVersion.VERSION);
    var differences = new TreeMap<Integer, List<String>>();
    for (var entry : script.entries()) {
      if (entry.command().startsWith("send ")) {
        keepNumbers(scene);
        var actual = delivered(script.play(entry, scene).expected());
        if (!actual.equals(delivered(entry.expected()))) {
          differences.put(entry.number(), actual);
        }
      } else if (!entry.asks() && !entry.command().contains(" ClusterVersion ")) {
        script.play(entry, scene);
      }
    }
    assertEquals(
        KNOWN.getOrDefault(file, List.of()),
        List.copyOf(differences.keySet()),
        differences::toString);
  }

  @Test
  void vmsLearnNoSecondMacAddressWhileTheyCanReturnToOvn() throws IOException {
    var script = Script.read(Script.FOLDER.resolve("neighbour-discovery-kernel.packets"));
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    scene.perform("row ClusterVersion version=" + FormatVersion.VERSION);
    scene.perform("row Migration northbound=unix:/nb southbound=unix:/sb state=following");
    var played =
        script.entries().stream()
            .filter(entry -> !entry.command().contains(" ClusterVersion "))
            .map(entry -> script.play(entry, scene).expected())
            .toList();
    var second = "eth 0e:80:";
    assertTrue(
        script.entries().stream().anyMatch(entry -> entry.expected().toString().contains(second)));
    assertFalse(played.toString().contains(second), played::toString);
  }

  /** Packets may be dropped in other tables, and the IDs of meters follow from UUIDs. */
  private static List<String> delivered(List<String> lines) {
    return lines.stream()
        .filter(line -> !line.startsWith("dropped"))
        .map(line -> line.replaceFirst(" \\d+( \\S+pktps)", "$1"))
        .toList();
  }

  private static void keepNumbers(TestScene scene) {
    var hosts = scene.snapshot().rows(Chassis.class).values();
    for (var host : hosts) {
      var ports = new StringBuilder();
      for (var other : hosts) {
        if (!other.equals(host) && hasGeneve(host, scene) && hasGeneve(other, scene)) {
          int port = FIRST + other.as(Chassis.class).getChassisKey();
          ports.append(" tunnel_ports.").append(other.name()).append('=').append(port);
        }
      }
      var chassis = " chassis=" + host.uuid();
      if (!scene.snapshot().index(KeptNumbers.class, "chassis", host.uuid().toString()).isEmpty()) {
        scene.perform("delete KeptNumbers" + chassis);
      }
      scene.perform("row KeptNumbers" + chassis + ports);
      for (var router : scene.snapshot().rows(LogicalRouter.class).keySet()) {
        for (var use : List.of(KeptZones.TRANSLATIONS, KeptZones.DESTINATIONS)) {
          if (KeptZones.of(host.uuid(), router, use, scene.snapshot()).isEmpty()) {
            int zone = FIRST + scene.snapshot().rows(KeptZone.class).size();
            scene.perform(
                "row KeptZone%s user=%s use=%s zone=%d".formatted(chassis, router, use, zone));
          }
        }
      }
    }
  }

  private static boolean hasGeneve(Row host, TestScene scene) {
    return !scene.snapshot().index(Encap.class, "chassis,type", host.uuid() + ",geneve").isEmpty();
  }
}
