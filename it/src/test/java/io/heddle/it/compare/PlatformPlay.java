package io.heddle.it.compare;

import io.heddle.framework.packet.Packet;
import io.heddle.it.compare.Habit.Connection;
import io.heddle.it.compare.Neighbourhood.Verdict;
import io.heddle.it.oracle.Oracle;
import io.heddle.it.packets.SwitchPool;
import io.heddle.it.platform.Cloud;
import io.heddle.it.platform.Platform;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.runtime.Threshold;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Plays a platform's {@link Cloud} under Heddle or OVN. Under both, each packet must reach the one
 * machine that its path names, with those addresses and ports.
 */
final class PlatformPlay {
  /** OVN may have to learn a MAC address for the request, and then one for the reply. */
  private static final int ATTEMPTS = 3;

  private PlatformPlay() {}

  /** Every second cloud of a platform has all thresholds at their lowest. */
  static Verdict underHeddle(long seed) {
    var tenancy = Tenancy.alone(Cloud.of(seed));
    boolean lowered = Math.floorDiv(seed, Platform.values().length) % 2 != 0;
    Threshold.lower(lowered ? EnumSet.allOf(Threshold.class) : Set.of());
    try (var hosts = new ControlledHosts()) {
      var around = new Surroundings(hosts, tenancy.machines(), /* overhearing= */ true);
      hosts.lines().add("# A cloud, seed " + seed + (lowered ? ", with lowered thresholds." : "."));
      var fault =
          firstFault(
              tenancy.cloud,
              step -> {
                var faults = new ArrayList<>(hosts.change(commands(tenancy, step)));
                faults.addAll(tenancy.play(step, around));
                faults.addAll(hosts.scene().perform("problems"));
                return faults;
              });
      return new Verdict(fault, String.join("\n", hosts.lines()) + "\n");
    } finally {
      Threshold.lower(Set.of());
    }
  }

  static Optional<String> underOvn(long seed, SwitchPool switches)
      throws IOException, CannotListenException {
    var tenancy = Tenancy.alone(Cloud.of(seed));
    try (var oracle = new Oracle(switches)) {
      var rows = new TracedHosts(oracle.scene());
      var around = new Surroundings(new OvnHosts(oracle, rows), tenancy.machines(), true);
      var tooDeep = new ArrayList<Connection>();
      return firstFault(
          tenancy.cloud,
          step -> {
            var faults = new ArrayList<>(rows.change(commands(tenancy, step)));
            faults.addAll(playUnderOvn(tenancy, step, oracle, around, tooDeep));
            return faults;
          });
    }
  }

  /**
   * @param tooDeep the connections that OVN has lost by {@link
   *     KnownDifferences#RECIRCULATION_LIMIT}, as between two routers of one host
   */
  private static List<String> playUnderOvn(
      Tenancy tenancy, int number, Oracle oracle, Surroundings around, List<Connection> tooDeep) {
    var step = tenancy.cloud.steps().get(number);
    var faults = new ArrayList<String>();
    if (!step.takeovers().isEmpty() || !step.moves().isEmpty()) {
      tenancy.takeOver(step, around);
      oracle.learn();
      // OVN announces a moved floating IP by the clock.
      around.forget();
      oracle.forget();
    }
    // With CloudStack's rows, the router's MAC address is at the host that has last sent from it.
    if (step.takeovers().isEmpty()
        && step.moves().isEmpty()
        && tenancy.cloud.platform() != Platform.CLOUDSTACK) {
      for (var open : tenancy.surviving(number)) {
        if (!tooDeep.contains(open)) {
          faults.addAll(attempt(open, () -> open.resume(around), oracle, tooDeep));
        }
      }
    }
    for (var connection : tenancy.opened(number)) {
      Supplier<List<String>> begin = () -> connection.begin(around, 0);
      var failed = attempt(connection, begin, oracle, tooDeep);
      for (int attempt = 1; attempt < ATTEMPTS && !failed.isEmpty(); attempt++) {
        oracle.learn();
        failed = attempt(connection, begin, oracle, tooDeep);
      }
      faults.addAll(failed);
    }
    return faults;
  }

  private static List<String> attempt(
      Connection connection, Supplier<List<String>> play, Oracle oracle, List<Connection> tooDeep) {
    long drops = oracle.recirculationDrops();
    var faults = play.get();
    if (faults.isEmpty() || oracle.recirculationDrops() == drops) {
      return faults;
    }
    System.out.println("OVN exceeds the datapath's limit of recirculations: " + faults);
    tooDeep.add(connection);
    return List.of();
  }

  private static List<String> commands(Tenancy tenancy, int step) {
    var commands = new ArrayList<>(step == 0 ? Tenancy.hosts() : List.of());
    commands.addAll(tenancy.commands(tenancy.cloud.steps().get(step)));
    return commands;
  }

  private static Optional<String> firstFault(Cloud cloud, IntFunction<List<String>> play) {
    for (int step = 0; step < cloud.steps().size(); step++) {
      var faults = play.apply(step);
      if (!faults.isEmpty()) {
        return Optional.of(cloud.steps().get(step).title() + "\n" + String.join("\n", faults));
      }
    }
    return Optional.empty();
  }

  /**
   * OVN's hosts have one bridge into the physical network, which also connects their switches
   * there. So the cable is at one of its interfaces.
   */
  private record OvnHosts(Oracle oracle, TracedHosts rows) implements Surroundings.Hosts {
    @Override
    public List<String> with(String port) {
      return rows.with(port);
    }

    @Override
    public List<String> send(String host, String port, Packet packet) {
      return cabled(oracle.send(host, port, packet));
    }

    @Override
    public List<String> late() {
      return cabled(oracle.late());
    }

    private static List<String> cabled(List<String> lines) {
      return lines.stream().filter(line -> !line.contains(Cloud.SHARED_UPLINK + ".")).toList();
    }
  }
}
