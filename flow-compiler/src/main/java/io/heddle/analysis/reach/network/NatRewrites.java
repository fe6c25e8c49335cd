package io.heddle.analysis.reach.network;

import com.google.common.collect.Sets;
import io.heddle.analysis.reach.network.FirstMatch.Entry;
import io.heddle.analysis.reach.network.Rewrites.Origin;
import io.heddle.analysis.reach.network.Rewrites.Rewrite;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.Nats;
import io.heddle.feature.nat.Translations;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Symbol;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.rule.RouterNames;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Endpoint;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The translations at the gateway ports of a router, in the order of the compiler's flows. */
public final class NatRewrites {
  private static final int OWN_SERVICES = 155;
  private static final int FAULTY = 170;
  private static final int PLAIN = 200;
  private static final int STEP = 5;
  private static final int FORCED = 900;
  private static final int MATCHED = 1_000;
  private static final int OWN = 40_000;

  /** The fields that mean the same to a NAT rule as to sets. */
  private static final Set<Field> KNOWN =
      EnumSet.of(
          Field.IP_PROTO,
          Field.IPV4_SRC,
          Field.IPV4_DST,
          Field.IPV6_SRC,
          Field.IPV6_DST,
          Field.TCP_SRC,
          Field.TCP_DST,
          Field.UDP_SRC,
          Field.UDP_DST,
          Field.SCTP_SRC,
          Field.SCTP_DST);

  private NatRewrites() {}

  /**
   * A NAT rule that has an effect.
   *
   * @param port the gateway port where it applies
   * @param distributed whether the host of its VM may apply it, instead of the gateway
   */
  public record Placed(
      UUID uuid, Nat row, Nats.Rule rule, boolean faulty, UUID port, boolean distributed) {
    /** Whether the VM that the row names has its logical address. */
    private boolean isAtSender(Reads network) {
      return distributed
          && network.index(LogicalSwitchPort.class, "name", row.getLogicalPort()).stream()
              .flatMap(vm -> network.ask(new Addressing.AddressesOf(vm)).held().stream())
              .anyMatch(held -> held.ips().contains(rule.logical()));
    }

    private Placed central() {
      return new Placed(uuid, row, rule, faulty, port, false);
    }
  }

  public record RulesOf(UUID router) implements Query<List<Placed>> {
    @Override
    public List<Placed> answer(Reads network) {
      var all = new ArrayList<Placed>();
      boolean central = network.ask(new RouterModel.Of(router)).central();
      for (var uuid : new TreeSet<>(network.index(Nat.class, "routers", router.toString()))) {
        var row = network.get(Nat.class, uuid).orElseThrow();
        var read = network.ask(new Nats.Written(uuid));
        var port =
            read.rule().flatMap(any -> network.ask(new Translations.GatewayPortOf(uuid, router)));
        boolean distributed = !central && row.hasLogicalPort() && row.hasExternalMac();
        port.ifPresent(
            at ->
                all.add(
                    new Placed(
                        uuid, row, read.rule().get(), !read.faults().isEmpty(), at, distributed)));
      }
      return all;
    }
  }

  /**
   * The translations of the destinations of packets that enter a router.
   *
   * @param gate empty for a router on one chassis, which translates at all its ports
   */
  public record Destinations(UUID router, Optional<UUID> gate) implements Query<Rewrites> {
    @Override
    public Rewrites answer(Reads network) {
      var model = network.ask(new RouterModel.Of(router));
      var entries = new ArrayList<>(model.services().entries(network));
      var rules = network.ask(new RulesOf(router));
      var split = splitAddresses(rules);
      for (var nat : rules) {
        if (nat.rule().ofDestinations()
            && gate.filter(port -> !port.equals(nat.port())).isEmpty()) {
          var own = new ArrayList<Entry<Optional<Rewrite>>>();
          add(nat, false, own, network);
          entries.addAll(split.contains(nat.rule().external()) ? doubted(own) : own);
        }
      }
      return Rewrites.of(
          HeaderField.DESTINATION,
          model.zoned() ? entries : doubted(entries),
          Packets.space(network));
    }
  }

  /**
   * The external addresses of both a distributed floating IP and a rule of the gateway. Only one of
   * the two hosts gets their packets.
   */
  static Set<Address> splitAddresses(List<Placed> rules) {
    var addresses =
        rules.stream()
            .collect(
                Collectors.partitioningBy(
                    Placed::distributed,
                    Collectors.mapping(nat -> nat.rule().external(), Collectors.toSet())));
    return Sets.intersection(addresses.get(true), addresses.get(false));
  }

  /**
   * The translations of the sources of packets that leave a router.
   *
   * @param origin what has translated their destination in this router
   * @param ofVms whether they come straight from the VMs that have their sources
   */
  public record Sources(UUID router, UUID gate, Origin origin, boolean ofVms)
      implements Query<Rewrites> {
    public Sources(UUID router, UUID gate, Origin origin) {
      this(router, gate, origin, false);
    }

    @Override
    public Rewrites answer(Reads network) {
      var model = network.ask(new RouterModel.Of(router));
      var space = Packets.space(network);
      var own = network.ask(new RouterAddresses.Of(router)).own();
      List<Entry<Optional<Rewrite>>> entries = new ArrayList<>();
      for (var nat : network.ask(new RulesOf(router))) {
        boolean here = nat.port().equals(gate) || (model.central() && !nat.row().hasGatewayPort());
        if (!nat.rule().ofSources() || !here) {
          continue;
        }
        add(ofVms && nat.isAtSender(network) ? nat.central() : nat, true, entries, network);
        // The router's own packets keep their source.
        var external =
            Stream.of(nat.rule().external()).filter(ip -> !ip.equals(nat.rule().logical()));
        var kept = Stream.concat(own.stream(), external).filter(nat.rule()::translates).toList();
        var packets = Estimate.exactly(space.addresses(HeaderField.SOURCE, kept));
        entries.add(
            new Entry<>(
                OWN, nat.distributed() ? packets.doubted() : packets, Optional.empty(), row(nat)));
      }
      if (!model.central()) {
        addOwnServices(entries, network);
      }
      if (origin == Origin.SERVICE || !model.zoned()) {
        // A service can ask to keep the source.
        entries = doubted(entries);
      }
      if (origin != Origin.NOTHING) {
        addForced(model, entries, network);
      }
      return Rewrites.of(HeaderField.SOURCE, entries, space);
    }

    /** Clients of the router's own services get its address, unless a row gives them another. */
    private void addOwnServices(List<Entry<Optional<Rewrite>>> entries, Reads network) {
      var addresses = network.ask(new RouterAddresses.Of(router));
      var row = Cause.row(LogicalRouter.class, router);
      var families = EnumSet.noneOf(Family.class);
      for (var prefix : network.ask(new RouterPortOf(gate)).orElseThrow().networks()) {
        var source = Packets.subnet(prefix).address();
        var services =
            addresses.held(
                one ->
                    addresses.isNearService(one)
                        && !addresses.isShared(one)
                        && one.at().equals(Optional.of(gate))
                        && Family.of(one.ip()) == Family.of(source));
        if (families.add(Family.of(source)) && !services.isEmpty()) {
          var packets = Packets.space(network).addresses(HeaderField.DESTINATION, services);
          entries.add(
              new Entry<>(
                  OWN_SERVICES,
                  Estimate.exactly(packets),
                  Optional.of(Rewrite.to(row, source)),
                  row));
        }
      }
    }

    /** The addresses that the router may use, so that replies return to it. */
    private void addForced(
        RouterModel model, List<Entry<Optional<Rewrite>>> entries, Reads network) {
      var space = Packets.space(network);
      var options = network.get(LogicalRouter.class, router).orElseThrow().getOptionsMap();
      var row = Cause.row(LogicalRouter.class, router);
      BiConsumer<PacketSet, Address> force =
          (packets, ip) ->
              entries.add(
                  new Entry<>(
                      FORCED, Estimate.atMost(packets), Optional.of(Rewrite.to(row, ip)), row));
      if (model.central()) {
        RouterAddresses.forced(options).forEach(ip -> force.accept(space.of(Family.of(ip)), ip));
      }
      boolean always = model.central() && options.containsKey("lb_force_snat_ip");
      for (var prefix : network.ask(new RouterPortOf(gate)).orElseThrow().networks()) {
        var own = Packets.subnet(prefix);
        if (origin == Origin.SERVICE) {
          force.accept(
              always
                  ? space.of(Family.of(own.address()))
                  : space.subnets(HeaderField.SOURCE, List.of(own)),
              own.address());
        }
      }
    }
  }

  private static List<Entry<Optional<Rewrite>>> doubted(List<Entry<Optional<Rewrite>>> entries) {
    return entries.stream()
        .map(
            entry ->
                new Entry<>(
                    entry.priority(), entry.frames().doubted(), entry.outcome(), entry.row()))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static RowIdentity row(Placed nat) {
    return Cause.row(Nat.class, nat.uuid());
  }

  private static void add(
      Placed nat, boolean leaving, List<Entry<Optional<Rewrite>>> entries, Reads network) {
    var space = Packets.space(network);
    var rule = nat.rule();
    var row = nat.row();
    var own =
        leaving
            ? space.subnets(HeaderField.SOURCE, List.of(new Prefix(rule.logical(), rule.length())))
            : space.address(HeaderField.DESTINATION, rule.external());
    boolean matched = !row.getMatch().isBlank();
    int priority =
        matched ? MATCHED + row.getPriority() : PLAIN + (leaving ? STEP * rule.length() : 0);
    boolean anyPort = !leaving && rule.ports().isPresent();
    var target = List.of(new Endpoint(leaving ? rule.external() : rule.logical(), 0));
    var outcome =
        Optional.of(new Rewrite(row(nat), Origin.NAT, target, !anyPort, anyPort))
            .filter(any -> !leaving || !rule.keepsAddress());
    var selected =
        selected(nat, leaving, matched ? row.getMatch() : "1", network).map(set -> set.and(own));
    var set = row.hasAllowedExtIps() ? row.getAllowedExtIps() : row.getExemptedExtIps();
    var listed =
        set.isEmpty()
            ? selected
            : selected(nat, leaving, remote(nat, leaving, set, network), network)
                .flatMap(some -> selected.map(some::and));
    boolean beyond = (matched || !set.isEmpty()) && !Budget.admits(nat.uuid(), network);
    if (nat.faulty() || beyond || selected.isEmpty() || listed.isEmpty()) {
      var maybe = Estimate.atMost(own);
      entries.add(new Entry<>(priority + STEP - 1, maybe, outcome, row(nat)));
      entries.add(new Entry<>(priority + STEP - 1, maybe, Optional.empty(), row(nat)));
      entries.add(new Entry<>(FAULTY, maybe, Optional.of(Rewrite.dropping(row(nat))), row(nat)));
      return;
    }
    UnaryOperator<Estimate> placed =
        packets -> leaving && nat.distributed() ? packets.doubted() : packets;
    if (row.hasAllowedExtIps()) {
      entries.add(
          new Entry<>(priority + (matched ? 0 : 3), placed.apply(listed.get()), outcome, row(nat)));
      return;
    }
    entries.add(new Entry<>(priority, placed.apply(selected.get()), outcome, row(nat)));
    if (row.hasExemptedExtIps()) {
      entries.add(
          new Entry<>(priority + 2, placed.apply(listed.get()), Optional.empty(), row(nat)));
    }
  }

  /** The row's match with its set of addresses at the other end. */
  private static String remote(Placed nat, boolean leaving, String set, Reads network) {
    var field = (nat.rule().external().isIpv4() ? "ip4" : "ip6") + (leaving ? ".dst" : ".src");
    var members = field + " == $" + network.require(AddressSet.class, set).getName();
    return nat.row().getMatch().isBlank()
        ? members
        : members + " && (" + nat.row().getMatch() + ")";
  }

  /** Empty if the compiler may refuse the match, or read it in another way. */
  private static Optional<Estimate> selected(
      Placed nat, boolean leaving, String match, Reads network) {
    if (match.equals("1")) {
      return Optional.of(Estimate.exactly(Packets.space(network).all()));
    }
    try {
      var expression = Expression.parse(match);
      var router =
          UUID.fromString(
              network.get(LogicalRouterPort.class, nat.port()).orElseThrow().getLogicalRouter());
      expression.matches(
          new RouterNames(
              router, network, new HashSet<>(), leaving ? "snat" : "dnat", Optional.empty()));
      boolean known =
          expression.residents().isEmpty()
              && expression.comparisons().allMatch(NatRewrites::isKnown);
      return known && MatchSets.fault(match, network).isEmpty()
          ? Optional.of(MatchSets.anywhere(network).of(expression))
          : Optional.empty();
    } catch (BadExpression e) {
      return Optional.empty();
    }
  }

  private static boolean isKnown(Expression.Compare compare) {
    return compare.symbol() instanceof Symbol.Numeric numeric
        ? KNOWN.contains(numeric.field())
        : compare.symbol().name().matches("ip[46]?|tcp|udp|sctp|icmp[46]?");
  }
}
