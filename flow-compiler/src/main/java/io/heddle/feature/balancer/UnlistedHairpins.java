package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.Services.Backend;
import io.heddle.feature.balancer.Services.KeyOf;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.balancer.Services.Use;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.HairpinBands;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing.AddressesOf;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * {@link Hairpins} of back ends that no port lists, such as a shared address or that of a container
 * in a VM. Any port may have such an address, so all chassis with the service get these flows.
 */
final class UnlistedHairpins {
  /** Back ends for which the chassis of a port has the flows, for any chassis. */
  private static final Relation<Backend, UUID> LISTED =
      new Relation<>("LISTED_BACKENDS", Hairpins.PORTS, UnlistedHairpins::listed);

  /**
   * Requests of a back end to itself.
   *
   * @param logicalSwitch empty for the services of groups, whose packets only their source address
   *     identifies
   */
  private record Loop(Address backend, Address client, Optional<UUID> logicalSwitch) {}

  private static final Relation<Loop, Backend> LOOPS =
      new Relation<>("UNLISTED_LOOPS", Domain.keys(Services.BACKENDS), UnlistedHairpins::loops);

  static final List<Relation<?, ?>> RELATIONS = List.of(LISTED, LOOPS);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.fixed(UnlistedHairpins::emit),
          Rule.forEach(Domain.keys(LOOPS), UnlistedHairpins::emitRequests),
          Rule.forEach(Domain.keys(Services.BACKENDS), UnlistedHairpins::emitReplies));

  /** Below the services, because a request can have the ports of a reply. */
  private static final int LOOK_UP = 60;

  /** Below the flows of the back end's own port. */
  private static final int REPLIES = 140;

  private UnlistedHairpins() {}

  private static List<Pair<Backend, UUID>> listed(UUID port, Reads network) {
    var sources = Hairpins.sources(port, network);

    var pairs = new ArrayList<Pair<Backend, UUID>>(sources.size());
    for (var held : network.ask(new AddressesOf(port)).held()) {
      for (var ip : held.ips()) {
        sources.forEach(
            source -> pairs.add(new Pair<>(new Backend(source, ip, Optional.empty()), port)));
      }
    }
    return pairs;
  }

  /** The uses of a back end in switches, unless a port lists it. */
  private static Set<Use> uses(Backend backend, Reads network) {
    var anywhere = new Backend(backend.source(), backend.ip(), Optional.empty());
    return backend.source() instanceof Source.OfRouter
            || !network.related(LISTED, anywhere).isEmpty()
        ? Set.of()
        : network.related(Services.BACKENDS, backend);
  }

  private static List<Pair<Loop, Backend>> loops(Backend backend, Reads network) {
    var in =
        backend.source() instanceof Source.Own own
            ? Optional.of(own.logicalSwitch())
            : Optional.<UUID>empty();
    return uses(backend, network).stream()
        .map(use -> new Pair<>(new Loop(backend.ip(), use.client(), in), backend))
        .distinct()
        .toList();
  }

  private static void emitRequests(Loop loop, Reads network, Emission.Sink out) {
    var ip = loop.backend();
    var family = Family.of(ip);
    var in = loop.logicalSwitch();
    var here = in.map(own -> Match.of(Field.DATAPATH, network.ask(new DatapathKey(own))));
    var packets =
        here.orElse(Match.ALL)
            .andIp(family.source(), ip)
            .and(family.destination(), Bits.of(ip))
            .and(Field.HAIRPIN_ADDRESS, Bits.of(loop.client()), Bits.ones(family.width()));
    var layer = in.<Layer>map(Layer.Datapath::new).orElseGet(Layer.Pipeline::new);
    out.flow(layer, Hairpins.exempt(packets));
    out.flow(
        layer,
        Flow.of(
                Table.SWITCH_IN_HAIRPIN,
                HairpinBands.UNLISTED.plus(in.isPresent() ? 1 : 0),
                packets,
                Hairpins.fromService(family))
            .then(Stage.AFTER_LOOKUP));
  }

  private static void emit(Emission.Sink out) {
    for (var family : Family.values()) {
      var replies = family.packets().and(Field.SERVICE, Choice.TO_ITSELF);
      var actions = Hairpins.findReply(family, List.of(load(Field.SERVICE, 0)));
      out.flow(
          new Layer.Pipeline(),
          Flow.of(Table.SWITCH_IN_SERVICE_TRACK, REPLIES + 2, replies, actions));
    }
  }

  private static void emitReplies(Backend backend, Reads network, Emission.Sink out) {
    var uses = uses(backend, network);
    if (uses.isEmpty()) {
      return;
    }
    var source = backend.source();
    var ip = backend.ip();
    var family = Family.of(ip);
    int key = network.ask(new KeyOf(source));
    int order = backend.chassis().isPresent() ? 1 : 0;
    var sent = Service.here(source, network).andIp(family.source(), ip);
    var balanced = Service.ofSource(key, sent);
    var flows = new LinkedHashSet<Flow>();
    for (var use : uses) {
      if (use.service().protocol() == 0 && use.client().equals(use.service().endpoint().ip())) {
        // Replies are packets for the service too, so the look-up has found that.
        var actions = Hairpins.findReply(family, List.of());
        flows.add(
            Flow.of(
                Table.SWITCH_IN_SERVICE_TRACK, REPLIES + order, use.replies(balanced), actions));
      } else {
        var replies = use.replies(sent).and(Field.SERVICE_SOURCE, key).and(Field.SERVICE, 0);
        flows.add(
            Flow.of(
                Table.SERVICE_OF, LOOK_UP + order, replies, load(Field.SERVICE, Choice.TO_ITSELF)));
      }
    }
    var layer = Balancing.SWITCH.layer(backend);
    flows.forEach(flow -> out.flow(layer, flow));
  }
}
