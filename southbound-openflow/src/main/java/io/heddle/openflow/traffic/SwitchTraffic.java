package io.heddle.openflow.traffic;

import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.CountingSubject;
import io.heddle.framework.plan.Plans.PlanChange;
import io.heddle.framework.plan.Units;
import io.heddle.model.counter.Amount;
import io.heddle.model.counter.Counted;
import io.heddle.model.counter.CounterLimits;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.state.Snapshot;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import io.heddle.openflow.traffic.Poll.CountingFlow;
import io.heddle.openflow.traffic.Poll.Plugged;
import io.heddle.openflow.traffic.Poll.Scope;
import io.heddle.openflow.update.SwitchPlan;
import io.heddle.openflow.wire.OpenflowMessage;
import io.heddle.runtime.Alarm;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import io.heddle.v1.TrafficCount;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads the traffic of one switch into the {@link TrafficTotals}: after each interval, when a VM is
 * plugged in, and before counters vanish with a flow or with the interface of a migrating VM. A
 * switch without VMs and counting flows is not asked. Runs on the connection's executor.
 */
public final class SwitchTraffic {
  private static final long INTERVAL = CounterLimits.TRAFFIC_INTERVAL.toNanos();

  /** Readings without a reply, beyond which the switch is not asked. */
  private static final int WAITING = 8;

  private final UUID chassis;
  private final TrafficTotals totals;
  private final Supplier<Snapshot> network;
  private final Consumer<byte[]> outbox;
  private final IntSupplier xids;
  private final LongSupplier clock;
  private final List<Poll> polls = new ArrayList<>();
  private final Map<Integer, Integer> ages = new HashMap<>();

  /** The growth since the last regular reading, and when that arrived. */
  private final Map<Counted, Amount> recent = new HashMap<>();

  private OptionalLong ratedAt = OptionalLong.empty();
  private long regularAt;

  /** When to look for migrating VMs; empty if there was none, and no plan has come since. */
  private OptionalLong watchAt = OptionalLong.empty();

  private boolean migrating;

  /** The host's bindings at the last look. */
  private Set<UUID> bindings = Set.of();

  /**
   * @param xids returns a new transaction ID at each call
   */
  public SwitchTraffic(
      UUID chassis,
      TrafficTotals totals,
      Supplier<Snapshot> network,
      Consumer<byte[]> outbox,
      IntSupplier xids,
      LongSupplier clock) {
    this.chassis = chassis;
    this.totals = totals;
    this.network = network;
    this.outbox = outbox;
    this.xids = xids;
    this.clock = clock;
    this.regularAt = clock.getAsLong();
  }

  /** Sets the alarm for the first reading, once the switch has its flows. */
  public void begin(Alarm alarm) {
    alarm.at(regularAt);
  }

  /** Must be called before the plan takes the change, so that the requests precede its bundle. */
  public void before(PlanChange change, SwitchPlan plan, Alarm alarm) {
    var known = bindings;
    bindings = network.get().index(PortBinding.class, "chassis", chassis.toString());
    var added =
        bindings.equals(known)
            ? List.<UUID>of()
            : bindings.stream().filter(uuid -> !known.contains(uuid)).toList();
    var ports = plugged(migrating ? bindings : added);
    ask(Scope.EXTRA, ports, losesFlows(change, plan) ? flows(plan) : Map.of());
    if (watchAt.isEmpty() && !bindings.isEmpty()) {
      watchAt = OptionalLong.of(alarm.after(CounterLimits.MIGRATION_INTERVAL));
    }
  }

  private static boolean losesFlows(PlanChange change, SwitchPlan plan) {
    return Stream.concat(change.lost().stream(), change.layers().keySet().stream())
        .anyMatch(
            layer ->
                !change
                    .layers()
                    .getOrDefault(layer, Units.NONE)
                    .counting()
                    .containsAll(plan.layers().getOrDefault(layer, Units.NONE).counting()));
  }

  /** Does what is due. */
  public void check(SwitchPlan plan, Alarm alarm) {
    if (alarm.isDue(regularAt)) {
      // All switches share the beginning of an interval, so threads wake rarely.
      long now = clock.getAsLong();
      regularAt = now + INTERVAL - Math.floorMod(now, INTERVAL);
      alarm.at(regularAt);
      bindings = network.get().index(PortBinding.class, "chassis", chassis.toString());
      ask(Scope.REGULAR, plugged(bindings), flows(plan));
      watchAt = OptionalLong.of(now);
    }
    if (watchAt.isPresent() && alarm.isDue(watchAt.getAsLong())) {
      var moving = plugged(bindings.stream().filter(this::hasRival).toList());
      ask(Scope.EXTRA, moving, Map.of());
      migrating = !moving.isEmpty();
      watchAt =
          migrating
              ? OptionalLong.of(alarm.after(CounterLimits.MIGRATION_INTERVAL))
              : OptionalLong.empty();
    }
  }

  private boolean hasRival(UUID binding) {
    var snapshot = network.get();
    return snapshot
        .get(PortBinding.class, binding)
        .filter(
            row ->
                snapshot.index(PortBinding.class, "logical_port", row.getLogicalPort()).size() > 1)
        .isPresent();
  }

  /** The interfaces of VMs among some bindings, by OpenFlow port. */
  private Map<Integer, Plugged> plugged(Collection<UUID> uuids) {
    var snapshot = network.get();
    var ports = new HashMap<Integer, Plugged>();
    for (var uuid : uuids) {
      var binding = snapshot.get(PortBinding.class, uuid).orElse(PortBinding.getDefaultInstance());
      snapshot
          .streamRows(LogicalSwitchPort.class, "name", binding.getLogicalPort())
          .filter(
              port ->
                  binding.getOfport() != 0 && port.as(LogicalSwitchPort.class).getType().isEmpty())
          .forEach(
              port ->
                  ports.put(
                      binding.getOfport(),
                      new Plugged(
                          uuid.getLeastSignificantBits() + binding.getOfport(),
                          new Counted(TrafficCount.Type.PORT, port.uuid()))));
    }
    return ports;
  }

  private static Map<Long, CountingFlow> flows(SwitchPlan plan) {
    var flows = new HashMap<Long, CountingFlow>();
    for (var units : plan.layers().values()) {
      for (var unit : units.counting()) {
        var rows = ((CountingSubject) unit.key().subject()).rows();
        unit.flows()
            .forEach(
                flow ->
                    flows.put(
                        flow.cookie(), new CountingFlow(rows, CountingSubject.countsSent(flow))));
      }
    }
    return flows;
  }

  private void ask(Scope scope, Map<Integer, Plugged> ports, Map<Long, CountingFlow> flows) {
    if (polls.size() >= WAITING || (scope == Scope.EXTRA && ports.isEmpty() && flows.isEmpty())) {
      return;
    }
    var poll = new Poll(scope, ports, flows, totals.of(chassis).version() == 0);
    if (!ports.isEmpty()) {
      int port = ports.size() == 1 ? ports.keySet().iterator().next() : Protocol.ALL_PORTS;
      send(poll, xid -> Requests.portStatistics(xid, port));
    }
    if (!flows.isEmpty()) {
      send(poll, xid -> Requests.flows(xid, Table.COUNT.number(), 0, 0, Match.ALL));
    }
    if (!poll.awaited.isEmpty()) {
      polls.add(poll);
    } else if (scope == Scope.REGULAR) {
      // The rate of a VM that has left must fall, and that of the first one needs a beginning.
      complete(poll);
    }
  }

  private void send(Poll poll, IntFunction<byte[]> request) {
    int xid = xids.getAsInt();
    poll.awaited.add(xid);
    outbox.accept(request.apply(xid));
  }

  /** Takes a multipart reply; returns false if it belongs to another request. */
  public boolean received(OpenflowMessage message) {
    var found = awaiting(message.xid());
    found.ifPresent(
        poll -> {
          poll.read(message.xid(), message.body(), ages);
          if (poll.awaited.isEmpty()) {
            polls.remove(poll);
            complete(poll);
          }
        });
    return found.isPresent();
  }

  /** Ends the reading to which the switch answered with an error; returns whether there is one. */
  public boolean handles(SwitchError error) {
    var found = awaiting(error.xid());
    found.ifPresent(polls::remove);
    return found.isPresent();
  }

  private Optional<Poll> awaiting(int xid) {
    return polls.stream().filter(poll -> poll.awaited.contains(xid)).findFirst();
  }

  private void complete(Poll poll) {
    boolean regular = poll.scope == Scope.REGULAR;
    long now = clock.getAsLong();
    var snapshot = network.get();
    // An interval that began with the session may be too short for a rate.
    boolean rates = regular && ratedAt.isPresent() && now - ratedAt.getAsLong() >= INTERVAL / 4;
    totals.update(
        chassis,
        before -> {
          var growth = before.growth(poll.readings);
          growth.forEach((row, more) -> recent.merge(row, more, Amount::plus));
          var after = before.plus(poll.readings, growth, regular);
          return rates
              ? after.withRates(
                  recent, (now - ratedAt.getAsLong()) / 1e9, row -> row.find(snapshot).isPresent())
              : after;
        });
    if (rates || (regular && ratedAt.isEmpty())) {
      recent.clear();
      ratedAt = OptionalLong.of(now);
    }
  }
}
