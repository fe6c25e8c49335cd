package io.heddle.it.survival;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.Lab;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** VMs migrate, and all their TCP connections continue, whichever end sends first. */
@Timeout(600)
class MovedConnectionsIT {
  /** TCP repeats a lost segment ever later. */
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Enough for three VMs to share a source port. */
  private static final int EACH = 3;

  @Test
  void allSurviveWithRestrictedEgress(@TempDir Path folder) throws Exception {
    assertAllSurvive(
        folder,
        lab -> {
          var other = lab.host("hv3", "192.0.2.3");
          return new SurvivalNetwork.Hosts(
              List.of(other), lab.host("hv1", "192.0.2.1"), lab.host("hv2", "192.0.2.2"), other);
        });
  }

  static void assertAllSurvive(Path folder, Function<Lab, SurvivalNetwork.Hosts> hosts)
      throws Exception {
    var ports = Ports.free();
    try (var controller = new LabMember(folder.resolve("data"), ports);
        var lab = Lab.up(ports.ovsdb())) {
      var northbound = "tcp:127.0.0.1:" + ports.northbound();
      var network =
          new SurvivalNetwork(lab, northbound, hosts.apply(lab), List.of(Addresses.values()));
      network.addBaseRulesOfIncus();
      var result =
          new Conversations(network, folder, EACH)
              .across(Event.RESTRICTED_MOVE, PATIENCE, now -> lostTcp(now).isEmpty());
      assertEquals(List.of(), lostTcp(result), () -> "" + controller.problems().list());
      assertEquals(List.of(), result.foreign());
    }
  }

  /** UDP streams wait until their VM sends, which it never does here. */
  private static List<Conversations.Connection> lostTcp(Conversations.Result result) {
    return result.lost().stream().filter(one -> one.kind() != Conversations.Kind.UDP).toList();
  }
}
