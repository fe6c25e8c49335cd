package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.move;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.Backend;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.balancer.Services.Use;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.HairpinBands;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing.AddressesOf;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.UserspaceDatapath;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Connections of a back end to its own service. The VM would not accept packets from its own
 * address, so they get the address of the service, or hairpin_snat_ip, as their source, and return
 * by the port that they came by.
 *
 * <p>This needs no second translation: the client's port keeps its number, and the client's own
 * connection shows whether a packet is a reply. {@link DatagramHairpins} are the exception. These
 * flows are on the chassis of the port that lists the address; see also {@link UnlistedHairpins}.
 */
final class Hairpins {
  private static final int MAC_BITS = 48;
  private static final int EXEMPT = 100;

  private Hairpins() {}

  /**
   * Keeps the packet's destination for its way back. Each destination then needs its own megaflows,
   * so this is not for all packets.
   */
  static Action keep(Family family) {
    return new Action.Move(family.destination(), 0, Field.HAIRPIN_ADDRESS, 0, family.width());
  }

  /** Sets the source address for hairpins of a service, where the look-up has found it. */
  static List<Action> source(Services.Offer offer, Reads network) {
    var frontend = offer.frontend();
    return offer.source() instanceof Source.OfRouter
        ? List.of()
        : Backends.offering(offer, network)
            .hairpin()
            .map(ip -> Action.loadWide(Field.HAIRPIN_ADDRESS, Bits.of(ip)))
            .orElse(List.of(keep(Family.of(frontend.endpoint().ip()))));
  }

  /** Restores the destination from before {@link #keep}. */
  static Action restore(Family family) {
    return new Action.Move(Field.HAIRPIN_ADDRESS, 0, family.destination(), 0, family.width());
  }

  /** Sends packets back by the port that they came by. */
  static List<Action> back() {
    return List.of(
        new Action.Move(Field.ETH_SRC, 0, Field.SWAP, 0, MAC_BITS),
        move(Field.ETH_DST, Field.ETH_SRC),
        new Action.Move(Field.SWAP, 0, Field.ETH_DST, 0, MAC_BITS),
        move(Field.INPORT, Field.OUTPORT),
        Action.mayReturn());
  }

  /** Returns a request to its sender, from the address that {@link #keep} has saved. */
  static List<Action> fromService(Family family) {
    var actions = new ArrayList<Action>();
    actions.add(new Action.Move(Field.HAIRPIN_ADDRESS, 0, family.source(), 0, family.width()));
    actions.addAll(back());
    return actions;
  }

  /** Lets requests skip the access rules that are evaluated after load balancers. */
  static Flow exempt(Match requests) {
    return Flow.of(Table.SWITCH_IN_TO_ITSELF, EXEMPT, requests.and(Flag.PASSED, false))
        .then(Stage.SESSIONS);
  }

  /** With its own address as the destination, a reply belongs to the connection to the service. */
  static List<Action> findReply(Family family, List<Action> before) {
    var actions = new ArrayList<>(before);
    actions.addAll(List.of(keep(family), move(family.source(), family.destination()), ctClear()));
    var next = Optional.of(Table.SWITCH_IN_OWN_REPLY);
    actions.add(new Action.Ct(Action.Zone.In.REGISTER, false, next, Optional.empty(), List.of()));
    return actions;
  }

  /** The placed ports of switches with services. */
  static final Domain<UUID> PORTS = BoundPorts.placedIn(Domain.keys(Services.SOURCES_IN));

  /** The sources of the services that a placed port can use. */
  static Set<Source> sources(UUID port, Reads network) {
    var placed = network.ask(new WhereaboutsOf(port)).placed().orElseThrow();
    return network.related(Services.SOURCES_IN, placed.port().logicalSwitch());
  }

  static Stream<Address> addresses(UUID port, Reads network) {
    return network.ask(new AddressesOf(port)).held().stream()
        .flatMap(held -> held.ips().stream())
        .distinct();
  }

  /** Emits the flows of a VM that is a back end of services in its own switch. */
  static void emit(UUID uuid, Reads network, Emission.Sink out) {
    for (var placed : network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow().each()) {
      emit(uuid, placed, network, out);
    }
  }

  private static void emit(UUID uuid, Placed placed, Reads network, Emission.Sink out) {
    var sources = sources(uuid, network);

    addresses(uuid, network)
        .forEach(
            ip -> {
              var uses = new LinkedHashSet<Use>();
              for (var source : sources) {
                for (var chassis :
                    List.of(Optional.<UUID>empty(), Optional.of(placed.binding().chassis()))) {
                  uses.addAll(network.related(Services.BACKENDS, new Backend(source, ip, chassis)));
                }
              }
              if (!uses.isEmpty()) {
                boolean userspace = UserspaceDatapath.isUsedBy(placed.binding().chassis(), network);
                emit(placed, ip, uses, userspace, out);
              }
            });
  }

  private static void emit(
      Placed placed, Address ip, Iterable<Use> uses, boolean userspace, Emission.Sink out) {
    var layer = new Layer.Host(placed.binding().chassis());
    var family = Family.of(ip);
    var here =
        Match.of(Field.DATAPATH, placed.port().datapath())
            .and(Field.INPORT, placed.port().key())
            .andIp(family.source(), ip);
    var requests = here.and(family.destination(), Bits.of(ip));
    var unbalanced = requests.and(Field.SERVICE, 0);
    out.flow(
        layer, Flow.of(Table.SWITCH_IN_SERVICE_TRACK, 101, unbalanced, keep(family)).proceed());
    out.flow(layer, exempt(requests));
    out.flow(
        layer,
        Flow.of(Table.SWITCH_IN_HAIRPIN, HairpinBands.TO_ITSELF, requests, fromService(family))
            .then(Stage.AFTER_LOOKUP));
    var replies = new LinkedHashSet<Match>();
    var datagrams = new LinkedHashSet<Flow>();
    for (var use : uses) {
      if (!userspace || !DatagramHairpins.applyTo(use, ip)) {
        replies.add(use.replies(here));
        continue;
      }
      datagrams.addAll(DatagramHairpins.flows(here, ip, use.client()));
      if (use.service().protocol() == 0) {
        replies.add(DatagramHairpins.replies(use.replies(here)));
      }
    }
    datagrams.forEach(flow -> out.flow(layer, flow));
    for (var reply : replies) {
      out.flow(
          layer, Flow.of(Table.SWITCH_IN_SERVICE_TRACK, 150, reply, findReply(family, List.of())));
    }
  }
}
