package io.heddle.feature.dns;

import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.store.Store;
import io.heddle.runtime.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Starts and renews the {@link Bypass}es of all hosts, and reports them while they last. */
final class BusyClients {
  private static final String SOURCE = "busy DNS clients";

  private static final String TOO_MANY =
      "sends more DNS queries than the controller reads, so %s go straight to the DNS server,"
          + " without the switch's DNS records; cache the answers at the client, or set a limit"
          + " for the protocol dns in a Copp row";

  private final Store store;
  private final Problems problems;
  private final Scheduler scheduler;

  // Guarded by this.
  private final Map<UUID, QueryCounts> hosts = new HashMap<>();
  private final Map<Problem, Long> reportedUntil = new HashMap<>();

  BusyClients(Store store, Problems problems, Scheduler scheduler) {
    this.store = store;
    this.problems = problems;
    this.scheduler = scheduler;
  }

  /** Counts a query, and returns the packets that start the bypasses which are due. */
  synchronized List<Injection> count(
      UUID chassis, PuntedPacket packet, Optional<Datagram> query, boolean otherName) {
    long now = scheduler.nanos();
    var port = new QueryCounts.Port(packet.register(Field.DATAPATH), packet.register(Field.INPORT));
    var due =
        hosts
            .computeIfAbsent(chassis, first -> new QueryCounts(now))
            .add(port, query.map(Bypass::ofSocket), otherName, now);
    if (due.isEmpty()) {
      return List.of();
    }
    var row = SwitchPorts.withKeys(port.datapath().low(), port.key().low(), store.snapshot());
    for (var bypass : due) {
      var message = TOO_MANY.formatted(bypass.text());
      row.map(found -> new Problem(Impact.DEGRADED, "LogicalSwitchPort", found.name(), message))
          .ifPresent(problem -> reportedUntil.put(problem, now + DnsLimits.BYPASS.toNanos()));
    }
    report();
    scheduler.after(DnsLimits.BYPASS, this::report);
    return due.stream().map(bypass -> bypass.request(port.datapath(), port.key())).toList();
  }

  private synchronized void report() {
    long now = scheduler.nanos();
    reportedUntil.values().removeIf(until -> now - until >= 0);
    problems.replace(SOURCE, reportedUntil.keySet().stream().sorted(Problem.ORDER).toList());
  }

  synchronized void forget(UUID chassis) {
    hosts.remove(chassis);
  }

  synchronized void close() {
    reportedUntil.clear();
    report();
  }
}
