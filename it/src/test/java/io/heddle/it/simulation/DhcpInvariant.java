package io.heddle.it.simulation;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.Packet;
import io.heddle.model.TestRows;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A VM on each host asks for its address every second. It gets an answer within a few seconds while
 * its switch is connected with a healthy member, whatever the other members do.
 */
final class DhcpInvariant {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The last deputy of five members waits about three seconds. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  // Offsets in messages (RFC 2131).
  private static final int XID = 4;
  private static final int YOURS = 16;
  private static final int HARDWARE = 28;
  private static final int OPTIONS = 236;

  private final SimulatedCluster cluster;
  private final List<Vm> vms = new ArrayList<>();

  /** Starts the VMs, whose ports must exist. */
  DhcpInvariant(SimulatedCluster cluster) {
    this.cluster = cluster;
    for (var host : cluster.hosts()) {
      vms.add(new Vm(host, vms.size()));
    }
  }

  /** To be called often, and after each fault. */
  void watch() {
    vms.forEach(Vm::watch);
  }

  /** Whether each VM has had an answer lately. */
  boolean areServed() {
    return vms.stream().allMatch(vm -> isRecent(vm.answered));
  }

  private boolean isRecent(Duration time) {
    return cluster.time().elapsed().minus(time).compareTo(PATIENCE) <= 0;
  }

  private final class Vm {
    private final SimulatedHost host;
    private final int number;
    private final byte[] mac;
    private final Map<Field, Long> registers;

    /** Since when each member could have answered. */
    private final Map<SimulatedMember, Duration> able = new LinkedHashMap<>();

    private Duration answered = cluster.time().elapsed();
    private int xid;

    Vm(SimulatedHost host, int index) {
      var rows = new TestRows();
      rows.snapshot = cluster.log().newest();
      this.host = host;
      this.number = index + 1;
      this.mac = HexFormat.ofDelimiter(":").parseHex(Tenant.mac(number));
      this.registers =
          Map.of(
              Field.DATAPATH,
              (long) rows.network(Tenant.SWITCH).getTunnelKey(),
              Field.INPORT,
              (long) rows.port(Tenant.vm(index)).getTunnelKey());
      host.bridge().deliverTo(this::received);
      host.thread().every(INTERVAL, this::ask);
    }

    void watch() {
      var connected = host.bridge().controllers();
      for (var member : cluster.machines()) {
        if (member.isReady()
            && member.life().orElseThrow().scheduler.isQuick()
            && connected.contains(member.address())
            && cluster.wires().isGood(host.address(), member.address())) {
          able.putIfAbsent(member, cluster.time().elapsed());
        } else {
          able.remove(member);
        }
      }
      able.forEach(
          (member, since) -> {
            if (!isRecent(since) && !isRecent(answered)) {
              cluster
                  .story()
                  .fail(
                      "no DHCP on "
                          + host.name()
                          + ", although "
                          + member.name()
                          + " is connected");
            }
          });
    }

    private void ask() {
      var message = ByteBuffer.allocate(300).put(new byte[] {1, 1, 6, 0}).putInt(XID, ++xid);
      message
          .position(HARDWARE)
          .put(mac)
          .position(OPTIONS)
          .putInt(0x6382_5363)
          .put(new byte[] {53, 1, 1, (byte) 255});
      var discover =
          new Datagram(
              mac,
              Bits.ones(48).bytes(6),
              new byte[4],
              Bits.ones(32).bytes(4),
              68,
              67,
              message.array());
      host.bridge().punt(Punt.DHCP.name(), discover.packet().bytes(), registers);
    }

    private void received(Packet frame) {
      Datagram.of(frame)
          .filter(reply -> reply.toPort() == 68)
          .map(Datagram::payload)
          .ifPresent(
              offer -> {
                if (offer[YOURS + 3] != number) {
                  cluster.story().fail("the VM on " + host.name() + " is offered another address");
                }
                answered = cluster.time().elapsed();
              });
    }
  }
}
