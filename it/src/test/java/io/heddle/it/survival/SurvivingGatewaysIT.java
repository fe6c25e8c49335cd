package io.heddle.it.survival;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.Lab;
import io.heddle.it.survival.Conversations.Connection;
import io.heddle.it.survival.Conversations.Result;
import io.heddle.it.survival.Conversations.Way;
import io.heddle.model.Depth;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real connections continue when another gateway takes over, whichever end sends first. */
@Timeout(900)
class SurvivingGatewaysIT {
  /** TCP repeats a lost segment ever later. */
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Enough for three VMs to share a source port. */
  private static final int EACH = 3;

  private static final Set<Way> SERVICES = Set.of(Way.BALANCER, Way.PORT_FORWARD);

  @Test
  void connectionsSurvive(@TempDir Path folder) throws Exception {
    assertSurvival(
        folder,
        Depth.isComplete() ? List.of(Event.DRAIN, Event.DRAIN_AND_OFF) : List.of(Event.DRAIN),
        SurvivalNetwork.BFD_INTERVAL,
        lab -> {
          var gateways = List.of(lab.host("gw1", "192.0.2.1"), lab.host("gw2", "192.0.2.2"));
          var vms = lab.host("hv1", "192.0.2.3");
          return new SurvivalNetwork.Hosts(gateways, vms, vms, vms);
        });
  }

  /** Plays the events, and then a failure without a controller. */
  static void assertSurvival(
      Path folder, List<Event> events, Duration bfd, Function<Lab, SurvivalNetwork.Hosts> hosts)
      throws Exception {
    var ports = Ports.free();
    try (var controller = new LabMember(folder.resolve("data"), ports);
        var lab = Lab.up(ports.ovsdb())) {
      var northbound = "tcp:127.0.0.1:" + ports.northbound();
      var network =
          new SurvivalNetwork(lab, northbound, hosts.apply(lab), List.of(Addresses.values()));
      network.setBfdInterval(bfd);
      network.gateways().useApi(ports.grpc());
      var conversations = new Conversations(network, folder, EACH);
      for (var event : events) {
        play(event, conversations);
      }
      network.gateways().failWithout(controller);
      play(Event.FAILURE, conversations);
    }
  }

  private static void play(Event event, Conversations conversations) throws Exception {
    Predicate<Result> enough = result -> faults(event, result).isEmpty();
    var result = conversations.across(event, PATIENCE, enough);
    assertEquals(List.of(), faults(event, result), event + " has lost " + result.losses());
    if (event != Event.DRAIN) {
      assertEquals(List.of(), result.foreign(), event + " has misled datagrams");
    }
  }

  /**
   * The lost connections that must survive. Of those with the same source port, that is the one for
   * which SNAT has kept it.
   */
  private static List<Connection> faults(Event event, Result result) {
    return result.lost().stream()
        .filter(one -> event != Event.DRAIN || SERVICES.contains(one.way()))
        .filter(one -> one.way() != Way.SAME_PORTS || isLostByAll(one, result))
        .toList();
  }

  private static boolean isLostByAll(Connection one, Result result) {
    return result.lost().stream()
            .filter(other -> other.way() == Way.SAME_PORTS)
            .filter(other -> other.version() == one.version() && other.kind() == one.kind())
            .count()
        == EACH;
  }
}
