package io.heddle.feature.multicast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.RoutedHost;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses a real store and the members of a cluster, which a test starts and stops. */
class MembershipWatchTest {
  private static final String GROUP_1 =
      "eth 0a:02 > 01:00:5e:01:01:01 ip 10.0.0.2 > 239.1.1.1 ttl 1 proto 2 data ";
  private static final String JOIN_1 = GROUP_1 + "16000000ef010101";
  private static final String LEAVE_1 = GROUP_1 + "17000000ef010101";

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final RoutedHost host = new RoutedHost();
  private final Problems problems = new Problems();
  private final List<Injection> sent = new ArrayList<>();
  private final UUID port = named(LogicalSwitchPort.class, "vm");
  private final int key =
      host.store().snapshot().get(LogicalSwitchPort.class, port).orElseThrow().getTunnelKey();

  private MembershipWatch watch;
  private PacketInDispatcher member;

  MembershipWatchTest() {
    configure("mcast_snoop", "true");
    start();
  }

  private UUID named(Class<? extends Message> type, String name) {
    return host.store().snapshot().named(Schema.rows().kind(type), name).iterator().next();
  }

  private void configure(String... options) {
    var uuid = named(LogicalSwitch.class, "s1");
    var row = host.store().snapshot().get(LogicalSwitch.class, uuid).orElseThrow().toBuilder();
    for (int i = 0; i < options.length; i += 2) {
      row.putOtherConfig(options[i], options[i + 1]);
    }
    host.commit(Edit.update(uuid, row.build(), "other_config"));
  }

  private void start() {
    var handler =
        PacketIns.handled(
            Set.of(Punt.MULTICAST_GROUPS),
            services -> {
              watch = new MembershipWatch(services);
              return watch;
            });
    member =
        new PacketInDispatcher(
            List.of(handler),
            host.store(),
            problems,
            new LossyTunnels(),
            MemberMessenger.NONE,
            snapshot -> Ownership.sole("a", 1),
            scheduler);
    member.connected(host.chassis(), sent::add);
  }

  @AfterEach
  void end() {
    member.close();
  }

  private void send(String packet) {
    sendFrom(key, packet);
  }

  private void sendFrom(int port, String packet) {
    var registers = Map.of(Field.DATAPATH, Bits.of(RoutedHost.SWITCH), Field.INPORT, Bits.of(port));
    host.punt(member, Punt.MULTICAST_GROUPS, packet, registers, sent::add);
  }

  private Set<String> groups() {
    var groups = new TreeSet<String>();
    for (var row : host.store().snapshot().rows(IgmpGroup.class).values()) {
      var group = row.as(IgmpGroup.class);
      assertEquals(port.toString(), group.getPort());
      groups.add(group.getAddress() + " " + group.getProtocol());
    }
    return groups;
  }

  private void sweepAfter(int seconds) {
    watch.sweep(scheduler.nanos() + TimeUnit.SECONDS.toNanos(seconds));
  }

  @Test
  void learnsWhichGroupsVmsJoinAndLeave() {
    send(JOIN_1);
    // IGMPv3: 239.1.1.2, and mDNS, which has no members.
    send(GROUP_1 + "220000000000000204000000ef01010204000000e00000fb");
    send(
        "eth 0a:02 > 33:33:00:00:00:16 ip6 fe80::2 > ff02::16 hops 1 icmp type 143 data"
            + " 0000000204000000ff15000000000000000000000000000104000000ff0200000000000000000001ff000002");
    time.becomes(Set.of("239.1.1.1 IGMPv2", "239.1.1.2 IGMPv3", "ff15::1 MLDv2"), this::groups);
    send(LEAVE_1);
    time.becomes(Set.of("239.1.1.2 IGMPv3", "ff15::1 MLDv2"), this::groups);
  }

  @Test
  void ignoresReportsFromAChassisThatLacksThePort() {
    var registers = Map.of(Field.DATAPATH, Bits.of(RoutedHost.SWITCH), Field.INPORT, Bits.of(key));
    var report =
        new PuntedPacket(new Action.Punt(Punt.MULTICAST_GROUPS), Packet.parse(JOIN_1), registers);
    member.punted(UUID.randomUUID(), report, sent::add);
    send(GROUP_1 + "16000000ef010102");
    time.becomes(Set.of("239.1.1.2 IGMPv2"), this::groups);
  }

  /** A program that is restarted leaves a group and joins it again. */
  @Test
  void keepsVmsThatReturnAtOnce() {
    send(JOIN_1);
    time.becomes(Set.of("239.1.1.1 IGMPv2"), this::groups);
    send(LEAVE_1);
    send(JOIN_1);
    // Both are written before the next membership.
    send(GROUP_1 + "16000000ef010102");
    time.becomes(Set.of("239.1.1.1 IGMPv2", "239.1.1.2 IGMPv2"), this::groups);
  }

  /** Each host has an interface of its own for such a port. */
  @Test
  void learnsTheGroupsOfLocalPorts() {
    var local = LogicalSwitchPort.newBuilder().setType("localport").build();
    host.commit(Edit.update(port, local, "type"));
    send(JOIN_1);
    time.becomes(Set.of("239.1.1.1 IGMPv2"), this::groups);
    sweepAfter(290);
    send(GROUP_1 + "16000000ef010102");
    time.becomes(Set.of("239.1.1.1 IGMPv2", "239.1.1.2 IGMPv2"), this::groups);
    sweepAfter(310);
    time.becomes(Set.of(), this::groups);
  }

  @Test
  void writesNothingForRepeatedReports() {
    send(JOIN_1);
    time.becomes(Set.of("239.1.1.1 IGMPv2"), this::groups);
    long before = host.store().snapshot().revision();
    for (int i = 0; i < 100; i++) {
      send(JOIN_1);
    }
    // The writer works in order, so the next membership is written after all others.
    send(GROUP_1 + "16000000ef010102");
    time.becomes(Set.of("239.1.1.1 IGMPv2", "239.1.1.2 IGMPv2"), this::groups);
    assertEquals(before + 1, host.store().snapshot().revision());
  }

  @Test
  void endsMembershipsThatAreNotReported() {
    configure("mcast_idle_timeout", "100");
    send(JOIN_1);
    time.becomes(Set.of("239.1.1.1 IGMPv2"), this::groups);
    sweepAfter(90);
    send(GROUP_1 + "16000000ef010102");
    time.becomes(Set.of("239.1.1.1 IGMPv2", "239.1.1.2 IGMPv2"), this::groups);
    sweepAfter(110);
    time.becomes(Set.of(), this::groups);
  }

  @Test
  void keepsMembershipsWhenAnotherMemberTakesOver() {
    send(JOIN_1);
    time.becomes(Set.of("239.1.1.1 IGMPv2"), this::groups);
    member.disconnected(host.chassis(), sent::add);
    member.close();
    start();
    sweepAfter(290);
    send(GROUP_1 + "16000000ef010102");
    time.becomes(Set.of("239.1.1.1 IGMPv2", "239.1.1.2 IGMPv2"), this::groups);
    sweepAfter(310);
    time.becomes(Set.of(), this::groups);
  }

  @Test
  void limitsTheNumberOfGroups() {
    configure("mcast_table_size", "2");
    send(GROUP_1 + "220000000000000304000000ef01010104000000ef01010204000000ef010103");
    time.becomes(Set.of("239.1.1.1 IGMPv3", "239.1.1.2 IGMPv3"), this::groups);
    time.becomes(
        List.of(
            "its VMs have joined 2 multicast groups, the limit in other_config:mcast_table_size,"
                + " and can join no more; increase it"),
        () -> problems.list().stream().map(problem -> problem.message()).toList());
    send(LEAVE_1);
    send(GROUP_1 + "16000000ef010103");
    time.becomes(Set.of("239.1.1.2 IGMPv3", "239.1.1.3 IGMPv2"), this::groups);
  }

  @Test
  void forgetsAllWhenTheSwitchStopsSnooping() {
    send(JOIN_1);
    time.becomes(Set.of("239.1.1.1 IGMPv2"), this::groups);
    configure("mcast_snoop", "false");
    sweepAfter(0);
    time.becomes(Set.of(), this::groups);
    send(JOIN_1);
    sweepAfter(0);
    assertEquals(Set.of(), groups());
  }

  @Test
  void passesOnQueriesAboutOneGroup() {
    var query = GROUP_1 + "11640000ef010101";
    send(query);
    time.becomes(Set.of("mrouters IGMP"), this::groups);
    sendFrom(999, query);
    assertEquals(
        List.of(Stage.AFTER_LOOKUP, Stage.DELIVERY), sent.stream().map(Injection::stage).toList());
    sent.forEach(
        injection ->
            assertEquals(Bits.of(ReservedPorts.FLOOD), injection.registers().get(Field.OUTPORT)));
    // The switch itself sends general queries to all.
    send(
        "eth 0a:02 > 01:00:5e:00:00:01 ip 10.0.0.2 > 224.0.0.1 ttl 1 proto 2 data"
            + " 1164000000000000");
    assertEquals(2, sent.size());
  }
}
