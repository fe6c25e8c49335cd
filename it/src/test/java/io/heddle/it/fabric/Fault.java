package io.heddle.it.fabric;

import io.heddle.it.lab.Host;
import io.heddle.it.storm.PackagedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The loss of one part of the fabric.
 *
 * @param allowed the time in which packets may be lost, at its beginning and again at its repair
 * @param vacated a gateway that must have no VM meanwhile
 */
record Fault(String name, Duration allowed, Optional<String> vacated, Step cause, Step repair) {
  private static final Duration FAILOVER = Duration.ofSeconds(2);

  /** Routers do not report when their peers have followed a drain. */
  private static final Duration CONVERGENCE = Duration.ofSeconds(2);

  interface Step {
    void run() throws Exception;
  }

  private Fault(String name, Duration allowed, Step cause, Step repair) {
    this(name, allowed, Optional.empty(), cause, repair);
  }

  /** The kinds take turns, so that flap damping delays the repairs less. */
  static List<Fault> all(Redundancy redundancy) {
    var fabric = redundancy.fabric();
    var kinds =
        List.of(
            fabric.links().stream().map(link -> of(link, fabric)).toList(),
            fabric.routers().values().stream()
                .skip(1)
                .flatMap(router -> of(router, redundancy).stream())
                .toList(),
            Fabric.GATEWAYS.stream()
                .flatMap(name -> of(fabric.host(name), redundancy).stream())
                .toList(),
            PackagedCluster.NAMES.stream()
                .flatMap(name -> of(name, redundancy.cluster()).stream())
                .toList());
    var all = new ArrayList<Fault>();
    var rests = kinds.stream().map(List::iterator).toList();
    while (rests.stream().anyMatch(Iterator::hasNext)) {
      rests.stream().filter(Iterator::hasNext).forEach(rest -> all.add(rest.next()));
    }
    return all;
  }

  private static Fault of(Fabric.Link link, Fabric fabric) {
    return new Fault(
        "cut " + link.upper() + "-" + link.lower(),
        FAILOVER,
        () -> fabric.set(link, "down"),
        () -> fabric.set(link, "up"));
  }

  private static List<Fault> of(Router router, Redundancy redundancy) {
    var name = router.machine().name();
    if (name.startsWith("reflector")) {
      return List.of(new Fault("kill " + name, Duration.ZERO, router::switchOff, router::switchOn));
    }
    Step drain =
        () -> {
          router.drain(true);
          TimeUnit.NANOSECONDS.sleep(CONVERGENCE.toNanos());
          router.switchOff();
        };
    Step undrain =
        () -> {
          router.switchOn();
          redundancy.awaitSessions();
          TimeUnit.NANOSECONDS.sleep(CONVERGENCE.toNanos());
          router.drain(false);
        };
    return List.of(
        new Fault("kill " + name, FAILOVER, router::switchOff, router::switchOn),
        new Fault("drain " + name, Duration.ZERO, drain, undrain));
  }

  private static List<Fault> of(Host host, Redundancy redundancy) {
    var name = host.name();
    var vacated = Optional.of(name);
    // Its links to the leaves stay up, and members get no last message.
    Step kill =
        () -> {
          host.unplug(Host.Cable.MANAGEMENT);
          host.killVswitchd();
          host.killOvsdb();
        };
    Step start =
        () -> {
          host.plug(Host.Cable.MANAGEMENT);
          host.startOvsdb();
          host.startVswitchd();
          host.steady();
        };
    Step drain =
        () -> {
          expect(redundancy.cluster().heddlectl("drain", name), " can be switched off.");
          kill.run();
        };
    Step undrain =
        () -> {
          start.run();
          redundancy.awaitSessions();
          expect(redundancy.cluster().heddlectl("undrain", name), " is in service.");
        };
    return List.of(
        new Fault("kill " + name, FAILOVER, vacated, kill, start),
        new Fault(
            "cut " + name + "-management",
            Duration.ZERO,
            () -> host.unplug(Host.Cable.MANAGEMENT),
            () -> host.plug(Host.Cable.MANAGEMENT)),
        new Fault("drain " + name, Duration.ZERO, vacated, drain, undrain),
        new Fault(
            "cut " + name + "-tunnels",
            FAILOVER,
            vacated,
            () -> host.unplug(Host.Cable.UNDERLAY),
            () -> host.plug(Host.Cable.UNDERLAY)));
  }

  /** No packet passes a member, so none may be lost. */
  private static List<Fault> of(String member, PackagedCluster cluster) {
    var machine = cluster.machine(member);
    return List.of(
        new Fault(
            "kill " + member,
            Duration.ZERO,
            () -> cluster.end(member, "KILL"),
            () -> cluster.launch(member)),
        new Fault(
            "cut " + member + "-management",
            Duration.ZERO,
            () -> machine.cable(false),
            () -> machine.cable(true)),
        new Fault(
            "stop " + member,
            Duration.ZERO,
            () -> cluster.end(member, "TERM"),
            () -> cluster.launch(member)));
  }

  private static void expect(String output, String end) {
    if (!output.strip().endsWith(end)) {
      throw new IllegalStateException(output);
    }
  }
}
