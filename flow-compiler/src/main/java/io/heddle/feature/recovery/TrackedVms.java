package io.heddle.feature.recovery;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.Filters;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.recovery.Message.Kind;
import io.heddle.feature.recovery.Message.State;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.Zones;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The VMs whose hosts answer searches: those in the switches of a router that searches, if stateful
 * rules store their connections. Each has flows that lead messages to its host, and there to its
 * conntrack zone.
 */
final class TrackedVms {
  /** The most hosts that one search asks. */
  static final int SEARCHED_HOSTS = 128;

  /** The most addresses that a host tries for one search. */
  static final int SEARCHED_ADDRESSES = 256;

  private record Vm(
      UUID logicalSwitch, int datapath, int key, UUID chassis, Action.ZoneOwner zone) {}

  private record Host(UUID router, UUID chassis, Family family) {}

  private record Hosts(UUID router, Family family) {}

  /** The routers that search in a switch. */
  private static final Relation<UUID, UUID> ROUTERS =
      Relation.toSubjects(
          "SEARCHED_SWITCHES",
          Domain.keys(RecoveringPort.SEARCHING),
          (router, network) ->
              network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
                  .filter(port -> !network.ask(new PlaceOf(port)).isGateway())
                  .flatMap(port -> Routing.switchBehind(port, network).stream())
                  .distinct());

  private static final Relation<RouterAddress, Vm> CLAIMS =
      new Relation<>("SEARCHED_VMS", BoundPorts.placedIn(Domain.keys(ROUTERS)), TrackedVms::claims);

  private static final Relation<Host, Address> ADDRESSES =
      new Relation<>(
          "SEARCHED_ADDRESSES",
          Domain.keys(CLAIMS),
          (address, network) ->
              vm(address, network).stream()
                  .map(vm -> new Host(address.router(), vm.chassis, Family.of(address.ip())))
                  .map(host -> new Pair<>(host, address.ip()))
                  .toList());

  private static final Relation<Hosts, UUID> HOSTS =
      Relation.derived(
          "SEARCHED_HOSTS",
          Derivation.each(
              ADDRESSES,
              (host, ip) ->
                  List.of(new Pair<>(new Hosts(host.router, host.family), host.chassis))));

  static final List<Relation<?, ?>> RELATIONS = List.of(ROUTERS, CLAIMS, ADDRESSES, HOSTS);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(CLAIMS), TrackedVms::emitVm),
          Rule.forEach(Domain.keys(ADDRESSES), TrackedVms::emitHost),
          Rule.forEach(Domain.keys(HOSTS), TrackedVms::emitHosts));

  private TrackedVms() {}

  private static List<Pair<RouterAddress, Vm>> claims(UUID uuid, Reads network) {
    var placed = network.ask(new BoundPorts.WhereaboutsOf(uuid)).placed().orElseThrow();
    var port = placed.port();
    var chassis = placed.binding().chassis();
    var zone = Zones.at(placed, network);
    if (zone.isEmpty()
        || !Filters.storeConnections(port, network)
        || network.ask(new Remotes.SpeaksOvn(chassis))) {
      return List.of();
    }
    var vm = new Vm(port.logicalSwitch(), port.datapath(), port.key(), chassis, zone.get());
    return network.ask(new Addressing.AddressesOf(uuid)).held().stream()
        .flatMap(held -> held.ips().stream())
        .distinct()
        .flatMap(
            ip ->
                network.related(ROUTERS, port.logicalSwitch()).stream()
                    .map(router -> new Pair<>(new RouterAddress(router, ip), vm)))
        .toList();
  }

  /** Empty also if several VMs have the address. */
  private static Optional<Vm> vm(RouterAddress address, Reads network) {
    var all = network.related(CLAIMS, address);
    return all.size() == 1 ? all.stream().findFirst() : Optional.empty();
  }

  /** Whether a host answers the searches for this address. */
  static boolean answers(UUID router, Address ip, Reads network) {
    return vm(new RouterAddress(router, ip), network).isPresent();
  }

  private static void emitVm(RouterAddress address, Reads network, Emission.Sink out) {
    var found = vm(address, network);
    if (found.isEmpty()) {
      return;
    }
    var vm = found.get();
    var host = new Layer.Host(vm.chassis);
    var ip = address.ip();
    var from = Match.ALL.andSource(ip);
    var searches = Message.SEARCHES.andDestination(ip);
    var locate = List.of(State.SENT.write(), load(Field.CHASSIS, key(vm.chassis, network)));
    var zone = new Action.Zone.In(Field.ROUTER_ZONE, 0);
    var lookUp =
        List.of(
            vm.zone,
            load(Field.ROUTER_ZONE, vm.zone.zone()),
            new Action.Ct(
                zone, false, Optional.of(Table.RECOVERY_RESULT), Optional.empty(), List.of()));
    for (var at : network.related(RecoveringPort.SEARCHING, address.router())) {
      var backend = Kind.BACKEND_SEARCH.in(State.SENT).andDestination(ip);
      for (var messages : List.of(from.and(Message.NOTICES), backend)) {
        out.flow(
            at.layer(),
            Flow.of(Table.RECOVERY_HOST, 10, at.messages().and(messages), locate)
                .then(Stage.TRANSMISSION));
      }
      for (var messages : List.of(from.and(Message.NOTICES), searches)) {
        out.flow(host, Flow.of(Table.RECOVERY_ZONE, 10, at.messages().and(messages), lookUp));
      }
    }
    // The routers of a switch need the same flow.
    boolean first =
        Collections.min(network.related(ROUTERS, vm.logicalSwitch)).equals(address.router());
    if (first && network.ask(new KeptSourcePorts.CarriesMarks(vm.chassis))) {
      var sent = from.and(Field.DATAPATH, vm.datapath).and(Field.INPORT, vm.key);
      out.flow(host, KeptSourcePorts.listed(sent));
    }
  }

  /** Tries the addresses of all its VMs in a search for a translated source. */
  private static void emitHost(Host host, Reads network, Emission.Sink out) {
    var all = network.related(ADDRESSES, host);
    var copies = new ArrayList<Action>();
    all.stream()
        .sorted(Comparator.comparing(Address::toString))
        .limit(SEARCHED_ADDRESSES)
        .forEach(
            ip -> {
              var copy = new ArrayList<>(Action.loadWide(host.family.destination(), Bits.of(ip)));
              copy.add(resubmit(Table.RECOVERY_ZONE));
              copies.add(new Action.Clone(copy));
            });
    for (var at : network.related(RecoveringPort.SEARCHING, host.router)) {
      var searches = host.family.of(at.messages()).and(Kind.SOURCE_SEARCH.in(State.SENT));
      out.flow(new Layer.Host(host.chassis), Flow.of(Table.RECOVERY, 100, searches, copies));
    }
    var where = "addresses on " + network.ask(new ChassisName(host.chassis));
    report(host.router, all.size(), SEARCHED_ADDRESSES, where, network, out);
  }

  /** Sends such a search to all these hosts. */
  private static void emitHosts(Hosts hosts, Reads network, Emission.Sink out) {
    var all = network.related(HOSTS, hosts);
    var copies =
        all.stream()
            .map(chassis -> key(chassis, network))
            .sorted()
            .limit(SEARCHED_HOSTS)
            .map(key -> Action.clone(load(Field.CHASSIS, key), resubmit(Stage.TRANSMISSION)))
            .toList();
    for (var at : network.related(RecoveringPort.SEARCHING, hosts.router)) {
      var searches = hosts.family.of(at.messages()).and(Kind.SOURCE_SEARCH.in(State.SENT));
      out.flow(at.layer(), Flow.of(Table.RECOVERY_HOST, 10, searches, copies));
    }
    report(hosts.router, all.size(), SEARCHED_HOSTS, "hosts", network, out);
  }

  private static int key(UUID chassis, Reads network) {
    return network.ask(new ChassisKey(chassis));
  }

  private static void report(
      UUID router, int count, int limit, String things, Reads network, Emission.Sink out) {
    if (count > limit) {
      out.problem(
          Impact.NOTICE,
          "LogicalRouter",
          network.ask(new Routing.RouterName(router)),
          "searches for connections reach only %d of its %d %s, the limit; move some switches to another router"
              .formatted(limit, count, things));
    }
  }
}
