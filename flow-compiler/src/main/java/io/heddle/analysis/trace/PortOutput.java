package io.heddle.analysis.trace;

import io.heddle.analysis.trace.Trace.Delivered;
import io.heddle.analysis.trace.Trace.Lost;
import io.heddle.analysis.trace.Trace.Step;
import io.heddle.analysis.trace.Trace.Suppressed;
import io.heddle.analysis.trace.Trace.Tunnelled;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.model.net.Address;
import io.heddle.model.net.TunnelProtocol;

/** Finds out where a packet goes that a host sends to an OpenFlow port. */
final class PortOutput {
  /** A tunnel key has 24 bits, whatever the register contains (RFC 8926, RFC 7348). */
  private static final Bits VNI = Bits.ones(24);

  private PortOutput() {}

  static Step step(TracedNetwork.Host host, int port, PacketState state) {
    if (port == state.inPort()) {
      return new Suppressed(port);
    }
    var wire = host.wires().get(port);
    if (wire instanceof TracedNetwork.Wire.Interface to) {
      return new Delivered(port, to, state.packet());
    }
    if (wire instanceof TracedNetwork.Wire.Tunnel tunnel) {
      return tunnelled(host, port, tunnel, state);
    }
    if (wire instanceof TracedNetwork.Wire.SharedTunnel shared) {
      return shared
          .tunnels()
          .apply(receiver(state))
          .<Step>map(tunnel -> tunnelled(host, port, tunnel, state))
          .orElseGet(() -> new Lost(port));
    }
    if (wire instanceof TracedNetwork.Wire.Vteps) {
      var from = address(state, Field.TUNNEL_SRC_IPV4, Field.TUNNEL_SRC_IPV6);
      long vni = state.get(Field.TUNNEL_ID).orElseThrow().and(VNI).low();
      return new Delivered(
          port, TracedNetwork.Wire.Vteps.end(from, receiver(state), vni), state.packet());
    }
    return new Lost(port);
  }

  private static Address receiver(PacketState state) {
    return address(state, Field.TUNNEL_DST_IPV4, Field.TUNNEL_DST_IPV6);
  }

  private static Address address(PacketState state, Field asIpv4, Field asIpv6) {
    var ipv4 = state.get(asIpv4).orElseThrow();
    return ipv4.isZero()
        ? Family.IPV6.address(state.get(asIpv6).orElseThrow())
        : Family.IPV4.address(ipv4);
  }

  private static Tunnelled tunnelled(
      TracedNetwork.Host host, int port, TracedNetwork.Wire.Tunnel tunnel, PacketState state) {
    // Only Geneve carries the option with the ports; other tunnels lose it.
    boolean options =
        TunnelProtocol.parse(tunnel.type()).filter(p -> p.type().carriesPorts()).isPresent();
    return new Tunnelled(
        host.chassis(),
        port,
        tunnel,
        state.get(Field.TUNNEL_ID).orElseThrow().and(VNI).low(),
        options ? state.get(Field.TUNNEL_PORTS).orElseThrow().low() : 0,
        state.packet());
  }
}
