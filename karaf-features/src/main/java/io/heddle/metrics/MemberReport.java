package io.heddle.metrics;

import com.google.protobuf.Timestamp;
import io.heddle.model.activity.ActivityLimits;
import io.heddle.model.host.Mtu;
import io.heddle.model.state.Snapshot;
import io.heddle.openflow.PortPackets;
import io.heddle.openflow.SwitchState;
import io.heddle.openflow.SwitchState.Role;
import io.heddle.ovsdb.OvsdbHost;
import io.heddle.v1.Chassis;
import io.heddle.v1.HostActivity;
import io.heddle.v1.MemberActivity;
import io.heddle.v1.PortActivity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Describes this member and the hosts that it controls, for {@code heddlectl top}. */
public final class MemberReport implements Supplier<MemberActivity> {
  private record Sent(String host, PortPackets.Count count) {
    private long total() {
      return count.taken() + count.dropped();
    }
  }

  private final Sources sources;

  public MemberReport(Sources sources) {
    this.sources = sources;
  }

  @Override
  public MemberActivity get() {
    var snapshot = sources.store().snapshot();
    var compiling = sources.progress().compiling();
    var report =
        MemberActivity.newBuilder()
            .setMember(sources.cluster().self())
            .setRevision(snapshot.revision())
            .setCompiled(sources.progress().compiled())
            .setCompilerRuns(compiling.runs())
            .setCompilerNanoseconds(compiling.nanoseconds());
    Map<UUID, SwitchState> switches =
        sources.switches().switches().stream()
            .filter(state -> state.connected() && state.role() == Role.MASTER)
            .filter(state -> state.chassis().isPresent())
            .collect(
                Collectors.toMap(
                    state -> state.chassis().get(), Function.identity(), (one, other) -> one));
    Map<String, OvsdbHost> hosts =
        sources.hosts().hosts().stream()
            .filter(host -> host.state() == OvsdbHost.State.CONNECTED)
            .collect(
                Collectors.toMap(OvsdbHost::chassis, Function.identity(), (one, other) -> one));
    var sent = new ArrayList<Sent>();
    for (var row : snapshot.rows(Chassis.class).values()) {
      var ovsdb = Optional.ofNullable(hosts.get(row.name()));
      var openflow = Optional.ofNullable(switches.get(row.uuid()));
      if (ovsdb.isPresent() || openflow.isPresent()) {
        var host = HostActivity.newBuilder().setUuid(row.uuid().toString()).setName(row.name());
        host.setInstalled(sources.progress().installed(row.uuid()).orElse(0));
        Mtu.carried(snapshot, row.uuid()).ifPresent(host::setMtu);
        ovsdb.ifPresent(connection -> describe(connection, host));
        openflow.ifPresent(state -> describe(state, host));
        report.addHosts(host);
      }
      openflow.ifPresent(
          state -> state.punts().ports().list().forEach(c -> sent.add(new Sent(row.name(), c))));
    }
    return report.addAllPorts(ports(sent, snapshot)).build();
  }

  private static void describe(OvsdbHost connection, HostActivity.Builder host) {
    host.setOvsdb(connection.peer())
        .setOvsdbSince(timestamp(connection.since()))
        .setTunnels(connection.tunnels())
        .addAllUnheardGateways(connection.unheard())
        .setOpenVswitch(connection.openVSwitch());
  }

  private static void describe(SwitchState state, HostActivity.Builder host) {
    host.setOpenflow(state.remote())
        .setFlows(state.flows())
        .setFlowChanges(state.changes())
        .setPackets(state.punts().taken().values().stream().mapToLong(count -> count).sum())
        .setPacketsDropped(state.punts().dropped())
        .setPacketsStrange(state.punts().strange())
        .setPacketsLost(state.punts().lost())
        .setRole(state.role().name())
        .setLastError(state.lastError().orElse(""));
    state.punts().taken().forEach((reason, count) -> host.putPacketsByReason(reason.name(), count));
    state.lastResync().ifPresent(time -> host.setCompared(timestamp(time)));
  }

  private static Timestamp timestamp(Instant time) {
    return Timestamp.newBuilder()
        .setSeconds(time.getEpochSecond())
        .setNanos(time.getNano())
        .build();
  }

  /** Finds names only for the ports that are reported. */
  private static List<PortActivity> ports(List<Sent> sent, Snapshot snapshot) {
    var names = new PortNames(snapshot);
    return sent.stream()
        .sorted(Comparator.comparingLong(Sent::total).reversed())
        .limit(ActivityLimits.PORTS)
        .map(
            port ->
                PortActivity.newBuilder()
                    .setPort(names.of(port.count().source()))
                    .setHost(port.host())
                    .setReason(port.count().source().reason().name())
                    .setPackets(port.count().taken())
                    .setPacketsDropped(port.count().dropped())
                    .build())
        .toList();
  }
}
