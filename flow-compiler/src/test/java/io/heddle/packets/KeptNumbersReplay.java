package io.heddle.packets;

import io.heddle.model.migration.KeptZones;
import io.heddle.model.schema.Row;
import io.heddle.packets.Script.Entry;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.KeptNumbers;
import io.heddle.v1.KeptZone;
import io.heddle.v1.LogicalRouter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Plays a file on hosts that have kept OVN's tunnel ports and its two zones for each router. */
final class KeptNumbersReplay extends Replay {
  /** Above the numbers that the files' interfaces get. */
  private static final int FIRST = 2_000;

  /**
   * The lines of files that two zones cannot serve, as in OVN; docs/migration.md lists the case: a
   * router on the way sends an error.
   */
  private static final Map<String, List<Integer>> KNOWN =
      Map.of("nat-errors.packets", List.of(52), "nat-matches-stateless.packets", List.of(54));

  /** Files that meet the other limits of two zones in docs/migration.md. */
  private static final String LIMITED =
      // A client uses one source port for a service and for its back end.
      "balancer-outside-rerouted.,"
          // The second zone takes a path beyond the look-ups of the userspace datapath.
          + "balancer-paths.,"
          // Such gateways ask no other chassis about a connection.
          + "recovery-";

  KeptNumbersReplay(Script script) {
    super(script, Installation.PER_HOST_PORTS);
  }

  static boolean fits(Path file) {
    return !Script.isNamed(file, LIMITED);
  }

  @Override
  boolean compares(Entry question) {
    return question.sends();
  }

  @Override
  void ask(Entry question) {
    keepNumbers(scene);
    super.ask(question);
  }

  @Override
  boolean agrees(Entry question, List<String> actual) {
    var known = KNOWN.getOrDefault(Script.name(script.path()), List.of());
    return delivered(question.expected()).equals(delivered(actual))
        != known.contains(question.number());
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
