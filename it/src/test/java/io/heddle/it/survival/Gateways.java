package io.heddle.it.survival;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.util.concurrent.Uninterruptibles;
import io.heddle.it.Northbound;
import io.heddle.it.lab.Host;
import io.heddle.northbound.client.Heddlectl;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What happens to the first gateway of a {@link SurvivalNetwork}. Each kernel has its own hash, but
 * userspace hosts have the same. So the back ends change their order before the next gateway takes
 * over, and it would choose other ones.
 */
public final class Gateways {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  /** As long as heddlectl waits for a handover, and longer than a gateway's return. */
  private static final Duration HANDOVER = Duration.ofSeconds(4);

  private final SurvivalNetwork network;
  private OptionalInt api = OptionalInt.empty();
  private AutoCloseable controller = () -> {};

  Gateways(SurvivalNetwork network) {
    this.network = network;
  }

  /** Drains by the API of Heddle on this port, and not by priorities as with OVN. */
  public void useApi(int port) {
    api = OptionalInt.of(port);
  }

  /** Stops the controller between the last change of rows and the next failure. */
  void failWithout(AutoCloseable stopped) {
    controller = stopped;
  }

  private Host first() {
    return network.hosts().gateways().get(0);
  }

  /** Waits until the first gateway is active, and can be replaced. */
  void prepare(boolean searches) {
    network.nbctl("set Logical_Router r options:search_connections=" + searches);
    order("a", "b", "c");
    for (var host : network.hosts().gateways()) {
      Northbound.await(
          "the sessions of " + host.name(),
          PATIENCE,
          () -> {
            var sessions = host.appctl("bfd/show");
            return sessions.contains("Forwarding: true") && !sessions.contains("Forwarding: false");
          });
    }
    Uninterruptibles.sleepUninterruptibly(HANDOVER);
    network.awaitOutside();
  }

  private void order(String... vms) {
    for (var v : network.versions()) {
      var backends =
          Stream.of(vms)
              .map(vm -> v.withPort(v.inside(SurvivalNetwork.VMS.get(vm)), 8080))
              .collect(Collectors.joining(","));
      var service = v.withPort(v.provider(SurvivalNetwork.SERVICES), 80);
      network.nbctl("--may-exist lb-add balancer%s %s %s".formatted(v, service, backends));
    }
    network.sync();
  }

  void drain() {
    order("b", "c", "a");
    change("drain", 1);
  }

  void undrain() {
    change("undrain", 10 * network.hosts().gateways().size());
  }

  private void change(String command, int priority) {
    if (api.isEmpty()) {
      network.nbctl("lrp-set-gateway-chassis r-pub " + first().name() + " " + priority);
      network.sync();
      Uninterruptibles.sleepUninterruptibly(HANDOVER);
      return;
    }
    var out = new StringWriter();
    var words = List.of("--server", "127.0.0.1:" + api.getAsInt(), command, first().name());
    int status =
        Heddlectl.run(new PrintWriter(out), new PrintWriter(out), words.toArray(String[]::new));
    assertEquals(0, status, out::toString);
  }

  void fail() {
    order("b", "c", "a");
    assertDoesNotThrow(controller::close);
    kill();
  }

  /** Returns when hosts have noticed it, so that the next gateway gets all marks. */
  void kill() {
    first().killVswitchd();
    var next = network.hosts().gateways().get(1);
    Northbound.await(
        "the failover", PATIENCE, () -> next.appctl("bfd/show").contains("Forwarding: false"));
  }

  void start() {
    first().startVswitchd();
  }
}
