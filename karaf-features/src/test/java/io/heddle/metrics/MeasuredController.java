package io.heddle.metrics;

import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.counter.Amount;
import io.heddle.model.counter.Counted;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.HostTotals;
import io.heddle.model.counter.RowCount;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.counter.Usage;
import io.heddle.model.net.Prefix;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.openflow.PortPackets;
import io.heddle.openflow.PuntCounts;
import io.heddle.openflow.SwitchState;
import io.heddle.openflow.SwitchState.Role;
import io.heddle.ovsdb.OvsdbHost;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.BgpSession;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ServiceMonitor;
import io.heddle.v1.TrafficCount;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A controller with one host, which has one of two revisions, a rule that drops packets, and a
 * problem. Each metric has a value.
 */
final class MeasuredController implements AutoCloseable {
  static final UUID PORT = UUID.fromString("00000000-0000-4000-8000-000000000001");

  private final Progress progress = new Progress();
  private final Problems problems = new Problems();
  private final LossyTunnels tunnels = new LossyTunnels();
  private final TrafficTotals traffic = new TrafficTotals(() -> 0);
  private final List<SwitchState> switches = new ArrayList<>();
  private final List<OvsdbHost> hosts = new ArrayList<>();
  final MemoryStore store = new MemoryStore();
  final Sources sources =
      new Sources(
          store,
          progress,
          problems,
          new OneMember(),
          () -> switches,
          () -> hosts,
          tunnels,
          rows ->
              CompletableFuture.completedFuture(
                  new CounterReport(
                      Set.of(),
                      rows.stream()
                          .collect(
                              Collectors.toMap(row -> row, row -> new RowCount(5, 500, 0, 0))))),
          traffic,
          new OneSession());
  final Metrics metrics = new Metrics(sources, Scheduler.system());

  /** The host. */
  final UUID chassis;

  MeasuredController() {
    store
        .commit(
            Edit.observation(
                Edit.put(Chassis.newBuilder().setName("hv1").build()),
                Edit.put(
                    ServiceMonitor.newBuilder()
                        .setLogicalPort("web-1")
                        .setIp("10.0.0.1")
                        .setPort(80)
                        .setProtocol("tcp")
                        .setStatus("offline")
                        .build())))
        .join();
    store
        .commit(
            Edit.transaction(
                Edit.put(LogicalSwitch.newBuilder().setName("s1").build()),
                Edit.put(
                    PORT,
                    LogicalSwitchPort.newBuilder()
                        .setName("7f3a")
                        .setLogicalSwitch("s1")
                        .putExternalIds("neutron:port_name", "web")
                        .build()),
                Edit.put(
                    Acl.newBuilder()
                        .addSwitches("s1")
                        .setName("no \"telnet\"")
                        .setDirection("to-lport")
                        .setMatch("tcp.dst == 23")
                        .setAction("drop")
                        .build())))
        .join();
    chassis = store.snapshot().rows(Chassis.class).keySet().iterator().next();
    var usage = new Usage(new Amount(1, 100, 2, 3_000), Amount.NONE);
    traffic.merge(
        chassis,
        new HostTotals(1, Map.of(), Map.of(new Counted(TrafficCount.Type.PORT, PORT), usage)));
    progress.compiled(3);
    progress.ran(2_000_000);
    progress.connected(chassis);
    progress.installed(chassis, 2);
    problems.replace("test", List.of(new Problem("Acl", "a", "has no effect")));
    switches.add(
        new SwitchState(
            Optional.of(chassis),
            Optional.empty(),
            true,
            "192.0.2.1:6653",
            Role.MASTER,
            1,
            70,
            80,
            new PuntCounts(
                Map.of(Punt.DNS, 9L, Punt.LOGGED_ENTERING, 4L, Punt.LOGGED_LEAVING, 5L),
                Map.of(Punt.DNS, 1L),
                Map.of(Meter.DHCP, 6L, Meter.DNS, 0L),
                7,
                2,
                3,
                new PortPackets()),
            Optional.empty(),
            Optional.empty()));
    hosts.add(
        new OvsdbHost(
            "hv1", OvsdbHost.State.CONNECTED, "p", "l", Instant.EPOCH, 4, "3.1.0", List.of()));
    tunnels.replace(Map.of(chassis, new LossyTunnels.Count(2, 1)));
  }

  @Override
  public void close() {
    metrics.close();
  }

  private static final class OneSession implements BgpState {
    @Override
    public List<BgpSession> sessions() {
      return List.of(
          BgpSession.newBuilder()
              .setPeer("spine1")
              .setState("Established")
              .setAnnounced(7)
              .setReceived(2)
              .build());
    }

    @Override
    public BgpPaths paths(boolean received, Optional<Prefix> network, int limit) {
      return BgpPaths.getDefaultInstance();
    }
  }
}
