package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.DatagramAddress;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import java.util.ArrayList;
import java.util.Optional;

/**
 * Fragments of datagrams after the first one, which have no ports. Open vSwitch's userspace
 * datapath holds a datagram until all its fragments have been translated, and then treats them all
 * like the last one. So these fragments must find the service of their address. If there are
 * several, a connection cannot begin with a fragmented datagram, but it may have some later. The
 * Linux kernel's datapath assembles datagrams, so its fragments need none of these flows.
 */
final class LaterFragments {
  private static final Bits NOT_FIRST = Bits.of(2);

  /** Raises the priority of flows above those that match ports. */
  private static final int FIRST = 100;

  /** Open vSwitch gives later fragments of IPv6 packets the number of the fragment header. */
  static final int IPV6_FRAGMENT = 44;

  private LaterFragments() {}

  /** Emits the look-up of the service, and its back ends in switches. */
  static void emit(DatagramAddress address, Reads network, Emission.Sink out) {
    boolean ofRouter = address.source() instanceof Source.OfRouter;
    var offer = new Offer(address.source(), first(address, network), address.chassis());
    if (Service.general(offer, network)) {
      return;
    }
    var service = Service.of(offer, ofRouter ? Balancing.ROUTER : Balancing.SWITCH, network);
    int number = Choice.NONE;
    var found = new ArrayList<Action>();
    if (only(address, network).isPresent()) {
      var offering = Backends.offering(offer, network);
      number = Choice.number(offering.working().size(), offering.options());
      found.addAll(Hairpins.source(offer, network));
    } else if (!ofRouter) {
      found.add(Hairpins.keep(Family.of(address.ip())));
    }
    found.add(load(Field.SERVICE, service.number(number)));
    var sought = match(address, network).and(Field.SERVICE_SOURCE, service.key());
    out.flow(service.layer(), Flow.of(Table.SERVICE_OF, FIRST + service.priority(), sought, found));
    if (!ofRouter) {
      emit(address, Balancing.SWITCH, network, out);
    }
  }

  /** Emits the back ends of the service, if the address has only one. */
  static void emit(DatagramAddress address, Balancing balancing, Reads network, Emission.Sink out) {
    only(address, network)
        .filter(offer -> !Service.general(offer, network))
        .ifPresent(offer -> emit(address, offer, balancing, network, out));
  }

  private static void emit(
      DatagramAddress address, Offer offer, Balancing balancing, Reads network, Emission.Sink out) {
    var service = Service.of(offer, balancing, network);
    var offering = Backends.offering(offer, network);
    var backends = offering.working();
    for (int i = 0; i < backends.size(); i++) {
      out.flow(
          service.layer(),
          Flow.of(
              balancing.backend(),
              FIRST + service.priority(),
              match(address, network).and(Field.SERVICE, service.number(i)),
              Backends.connect(service, backends.get(i), offering.options())),
          Decision.of(Backends.decider(offer, network), "back end " + backends.get(i)));
    }
  }

  private static Services.Frontend first(DatagramAddress address, Reads network) {
    return network.related(Services.DATAGRAMS, address).iterator().next();
  }

  /** The service of an address that has only one for datagrams. */
  private static Optional<Offer> only(DatagramAddress address, Reads network) {
    return network.related(Services.DATAGRAMS, address).size() == 1
        ? Optional.of(new Offer(address.source(), first(address, network), address.chassis()))
        : Optional.empty();
  }

  private static Match match(DatagramAddress address, Reads network) {
    var family = Family.of(address.ip());
    return Service.here(address.source(), network)
        .andIp(family.destination(), address.ip())
        .and(Field.IP_PROTO, family == Family.IPV4 ? Services.UDP : IPV6_FRAGMENT)
        .and(Field.IP_FRAG, NOT_FIRST, NOT_FIRST);
  }
}
