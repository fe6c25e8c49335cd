package io.heddle.feature.balancer;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.balancer.ServiceAddresses.Held;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.feature.nat.AvoidedPorts;
import io.heddle.feature.nat.NatKeys;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Gives a client behind a distributed router another source port if it uses that of the service, as
 * NTP and SIP do, and gets the VIP as its source address. With equal addresses and ports at both
 * ends, conntrack would take the request for its own reply when it enters the router again.
 */
final class EqualPorts {
  static final Rule<?> RULE =
      Rule.forEach(Domain.keys(OutsideBackends.SERVICES), EqualPorts::emitRows);

  /** The first port of the upper half of all ports. */
  private static final int HALF = 0x8000;

  private EqualPorts() {}

  /**
   * The requests to a service whose ports may be equal. A service without a port has all ports, so
   * a request whose ports are in the same half gets a source port in the other half.
   */
  static List<AvoidedPorts> of(Frontend service) {
    if (service.protocol() != 0) {
      int port = service.endpoint().port();
      return List.of(
          new AvoidedPorts(service.in(Match.ALL).and(service.port(true), port), port, port));
    }
    var all = new ArrayList<AvoidedPorts>();
    for (int protocol : List.of(Services.TCP, Services.UDP, Services.SCTP)) {
      var fields = new Frontend(service.endpoint(), protocol);
      for (int half : List.of(0, HALF)) {
        var requests =
            service
                .in(Match.ALL)
                .and(Field.IP_PROTO, protocol)
                .and(fields.port(true), Bits.of(half), Bits.of(HALF))
                .and(fields.port(false), Bits.of(half), Bits.of(HALF));
        all.add(new AvoidedPorts(requests, half, half + HALF - 1));
      }
    }
    return all;
  }

  /** Covers the clients to which NAT rules give the VIP. */
  private static void emitRows(Held address, Reads network, Emission.Sink out) {
    var external = new NatKeys.External(address.port(), address.ip());
    if (network.related(NatKeys.EXTERNALS, external).isEmpty()) {
      return;
    }
    var services = new LinkedHashSet<Frontend>();
    network
        .related(OutsideBackends.SERVICES, address)
        .forEach(offer -> services.add(offer.frontend()));
    // The flows of a service without a port cover the others.
    var whole = services.stream().filter(service -> service.protocol() == 0).findFirst();
    for (var service : whole.map(Set::of).orElse(services)) {
      of(service).forEach(avoided -> avoided.emitRows(external, network, out));
    }
  }
}
