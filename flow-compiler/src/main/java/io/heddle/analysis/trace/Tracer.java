package io.heddle.analysis.trace;

import io.heddle.analysis.trace.Trace.Hop;
import io.heddle.analysis.trace.Trace.Tunnelled;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.net.Address;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Traces a packet through the whole network, host by host. Interprets flows as Open vSwitch does
 * (OpenFlow 1.3 section 5; ofproto-dpif-xlate).
 */
public final class Tracer {
  /** Limit on arrivals of one packet and its copies at hosts; more are treated as a loop. */
  public static final int HOPS = 4096;

  /** Ingress port of packets that the controller sends to a switch (OFPP_CONTROLLER). */
  public static final int CONTROLLER = 0xffff_fffd;

  private static final Table FIRST = Table.all().get(0);

  private final TracedNetwork fabric;
  private final ArrayDeque<Tunnelled> travelling = new ArrayDeque<>();
  private LearnedState learned;

  private Tracer(TracedNetwork fabric, LearnedState learned) {
    this.fabric = fabric;
    this.learned = learned;
  }

  /**
   * Traces a packet that enters a host through a port.
   *
   * @param learned what the switches have learned from earlier packets
   */
  public static Trace trace(
      TracedNetwork fabric, LearnedState learned, UUID chassis, int ofport, Packet packet) {
    var state = new PacketState(packet, ofport);
    return new Tracer(fabric, learned).trace(fabric.host(chassis), FIRST, ofport, state);
  }

  /** Traces a frame that a VTEP of EVPN sends to a host. */
  public static Trace fromVtep(
      TracedNetwork fabric,
      LearnedState learned,
      UUID chassis,
      Address vtep,
      int vni,
      Packet packet) {
    var state = new PacketState(packet, EvpnHost.OFPORT);
    state.set(Field.TUNNEL_ID, Bits.of(vni));
    boolean ipv4 = vtep.isIpv4();
    state.set(ipv4 ? Field.TUNNEL_SRC_IPV4 : Field.TUNNEL_SRC_IPV6, Bits.of(vtep));
    return new Tracer(fabric, learned).trace(fabric.host(chassis), FIRST, EvpnHost.OFPORT, state);
  }

  /**
   * Traces a packet that the controller sends to a host.
   *
   * @param first table in which it starts
   * @param registers initial registers
   */
  public static Trace trace(
      TracedNetwork fabric,
      LearnedState learned,
      UUID chassis,
      Table first,
      Map<Field, Bits> registers,
      Packet packet) {
    var state = new PacketState(packet, CONTROLLER);
    registers.forEach(state::set);
    return new Tracer(fabric, learned).trace(fabric.host(chassis), first, CONTROLLER, state);
  }

  private Trace trace(TracedNetwork.Host host, Table first, int ofport, PacketState state) {
    var hops = new ArrayList<Hop>();
    hops.add(take(new PipelineRun(fabric, host, learned, state), first, ofport, Optional.empty()));
    while (!travelling.isEmpty()) {
      var tunnelled = travelling.removeFirst();
      if (hops.size() < HOPS) {
        hops.add(arrive(tunnelled));
      } else {
        travelling.clear();
        hops.add(looping(hops.get(hops.size() - 1)));
      }
    }
    return new Trace(hops, learned);
  }

  private Hop arrive(Tunnelled tunnelled) {
    var state = new PacketState(tunnelled.packet(), tunnelled.tunnel().ofport());
    state.set(Field.TUNNEL_ID, Bits.of(tunnelled.key()));
    state.set(Field.TUNNEL_PORTS, Bits.of(tunnelled.ports()));
    var source = tunnelled.tunnel().source();
    if (source.isPresent()) {
      boolean ipv4 = source.get().isIpv4();
      state.set(ipv4 ? Field.TUNNEL_SRC_IPV4 : Field.TUNNEL_SRC_IPV6, Bits.of(source.get()));
    }
    var host = fabric.host(tunnelled.tunnel().chassis());
    var visit = new PipelineRun(fabric, host, learned, state);
    return take(visit, FIRST, tunnelled.tunnel().ofport(), Optional.of(tunnelled));
  }

  private Hop take(PipelineRun visit, Table first, int ofport, Optional<Tunnelled> tunnel) {
    var hop = visit.hop(first, ofport, tunnel);
    visit.sent().stream().filter(sent -> !sent.tunnel().remote()).forEach(travelling::add);
    learned = visit.learned();
    return hop;
  }

  private static Hop looping(Hop last) {
    return new Hop(
        last.host(),
        last.ofport(),
        last.tunnel(),
        last.packet(),
        List.of(),
        ProcessingCost.NONE,
        Optional.of("it reached more than " + HOPS + " hosts"));
  }
}
