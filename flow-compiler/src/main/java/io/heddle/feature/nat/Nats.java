package io.heddle.feature.nat;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.Translations.GatewayPortOf;
import io.heddle.feature.nat.Translations.Scope;
import io.heddle.feature.nat.Translations.ScopeOf;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Queries about {@code Nat} rows: the translation that a row configures, and the chassis that apply
 * it.
 */
public final class Nats {
  private static final String SOURCE = "snat";
  private static final String DESTINATION = "dnat";
  private static final String BOTH = "dnat_and_snat";

  private Nats() {}

  /**
   * A translation.
   *
   * @param length prefix length of the logical addresses
   * @param ports range for the port of the translated end of a connection; empty for any port
   * @param stateless whether the router translates each packet by itself, without connection
   *     tracking
   */
  public record Rule(
      Address external,
      Address logical,
      int length,
      Optional<Translation.Range<Integer>> ports,
      boolean ofSources,
      boolean ofDestinations,
      boolean stateless) {
    /** Whether the logical addresses include this one. */
    public boolean translates(Address ip) {
      return Family.of(ip) == Family.of(logical) && ip.network(length).equals(logical);
    }

    /**
     * Whether the external address is the logical one. Such a row only exempts the address from
     * rows for larger networks.
     */
    public boolean keepsAddress() {
      return external.equals(logical) && length == external.bits() && ports.isEmpty();
    }

    private Rule tracking() {
      return new Rule(external, logical, length, ports, ofSources, ofDestinations, false);
    }

    Translation source() {
      return to(Translation.Kind.SOURCE, external);
    }

    Translation destination() {
      return to(Translation.Kind.DESTINATION, logical);
    }

    private Translation to(Translation.Kind kind, Address address) {
      return new Translation(kind, Optional.of(new Translation.Range<>(address, address)), ports);
    }
  }

  /** The translation of a row. If it has faults too, it only keeps its sources from leaving. */
  public record Read(Optional<Rule> rule, List<String> faults) {}

  /** The translation that applies: a stateless row may have to track connections. */
  static Read read(UUID nat, Reads network) {
    var read = network.ask(new Written(nat));
    boolean tracks =
        read.rule().filter(Rule::stateless).isPresent()
            && !network.related(GatewayConnections.ROWS, nat).isEmpty();
    return tracks ? new Read(read.rule().map(Rule::tracking), read.faults()) : read;
  }

  /** The translation as the row has it. */
  public record Written(UUID nat) implements Query<Read> {
    @Override
    public Read answer(Reads network) {
      var row = network.get(Nat.class, nat).orElseThrow();
      var faults = new ArrayList<String>();
      var external = address("external_ip", row.getExternalIp(), faults);
      var logical = network("logical_ip", row.getLogicalIp(), faults);
      if (external.isPresent()
          && logical.isPresent()
          && Family.of(external.get()) != Family.of(logical.get().ip())) {
        faults.add("external_ip and logical_ip are of different IP versions; use the same in both");
      }
      boolean whole = logical.filter(l -> l.length() < l.ip().bits()).isEmpty();
      if (!whole && !row.getType().equals(SOURCE)) {
        faults.add("logical_ip is a network, which only snat can have; set one address");
      }
      boolean addressed = faults.isEmpty();
      var ports = ports(row.getExternalPortRange(), faults);
      if (row.hasAllowedExtIps() && row.hasExemptedExtIps()) {
        faults.add("not applied: it has both allowed_ext_ips and exempted_ext_ips; remove one");
      }
      if (!addressed || (!faults.isEmpty() && row.getType().equals(DESTINATION))) {
        return new Read(Optional.empty(), List.copyOf(faults));
      }
      return new Read(
          Optional.of(
              new Rule(
                  external.orElseThrow(),
                  logical.orElseThrow().ip(),
                  logical.orElseThrow().length(),
                  ports,
                  !row.getType().equals(DESTINATION),
                  !row.getType().equals(SOURCE),
                  row.getType().equals(BOTH)
                      && faults.isEmpty()
                      && row.getOptionsOrDefault("stateless", "").equalsIgnoreCase("true"))),
          List.copyOf(faults));
    }

    private record Network(Address ip, int length) {}

    private static Optional<Address> address(String column, String text, List<String> faults) {
      return network(column, text, faults)
          .filter(
              n -> {
                boolean one = n.length() == n.ip().bits();
                if (!one) {
                  faults.add(column + " is a network; set one address");
                }
                return one;
              })
          .map(Network::ip);
    }

    private static Optional<Network> network(String column, String text, List<String> faults) {
      var prefix = prefix(text.strip());
      if (prefix.isEmpty()) {
        faults.add(column + " is not an IP address; set one");
      }
      return prefix.map(p -> new Network(p.address().network(p.length()), p.length()));
    }

    /** Like OVN, this accepts a mask instead of a length: "10.0.0.0/255.255.0.0". */
    private static Optional<Prefix> prefix(String text) {
      var usual = Prefix.parse(text);
      if (usual.isPresent()) {
        return usual;
      }
      int slash = text.indexOf('/');
      var mask =
          slash < 0 ? Optional.<Address>empty() : AddressText.address(text.substring(slash + 1));
      return mask.flatMap(Address::maskLength)
          .flatMap(length -> Prefix.parse(text.substring(0, slash + 1) + length));
    }

    private static Optional<Translation.Range<Integer>> ports(String text, List<String> faults) {
      if (text.isBlank()) {
        return Optional.empty();
      }
      var parts = text.strip().split("-", 2);
      try {
        int first = Integer.parseInt(parts[0].strip());
        int last = Integer.parseInt(parts[parts.length - 1].strip());
        if (first >= 1 && first <= last && last <= 0xffff) {
          return Optional.of(new Translation.Range<>(first, last));
        }
      } catch (NumberFormatException e) {
        // Reported below.
      }
      faults.add("external_port_range is not a range of ports; set one such as 1024-65535");
      return Optional.empty();
    }
  }

  /**
   * The ports and chassis where a router applies a translation; none if it cannot.
   *
   * @param port the gateway port that has the external address; empty if the router has none
   * @param scope the chassis that translate there
   * @param all the gateway port on each of these chassis
   * @param ofRouter all working ports of the router, if it is on one chassis; otherwise empty
   * @param named whether the row names the gateway port
   */
  record Places(Optional<UUID> port, Scope scope, List<At> all, List<At> ofRouter, boolean named) {
    private static final Places NONE =
        new Places(Optional.empty(), new Scope.Nowhere(), List.of(), List.of(), false);

    /**
     * The places where the router translates destinations. A router on one chassis needs one port,
     * whose flows match packets from all ports.
     */
    List<At> entering() {
      return ofRouter.isEmpty() ? all : ofRouter.subList(0, 1);
    }

    /** The places where the router translates sources. */
    List<At> leaving() {
      return ofRouter.isEmpty() || named ? all : ofRouter;
    }
  }

  record PlacesOf(UUID nat, UUID router) implements Query<Places> {
    @Override
    public Places answer(Reads network) {
      return Nats.read(nat, network)
          .rule()
          .flatMap(rule -> network.ask(new GatewayPortOf(nat, router)))
          .map(port -> places(port, network.ask(new ScopeOf(nat, port)), network))
          .orElse(Places.NONE);
    }

    private Places places(UUID port, Scope scope, Reads network) {
      var all = new ArrayList<At>();
      if (scope instanceof Scope.OfPort one) {
        all.add(new At(port, one.chassis()));
      } else if (scope instanceof Scope.Gateways) {
        all.addAll(network.ask(new Gate.GatewaysOf(port)));
      }
      return new Places(
          Optional.of(port),
          scope,
          List.copyOf(all),
          network.ask(new Gate.OnOneChassis(router)),
          network.get(Nat.class, nat).orElseThrow().hasGatewayPort());
    }
  }

  /** The routers that a row belongs to. */
  static List<UUID> routers(UUID nat, Reads network) {
    var routers = network.get(Nat.class, nat).orElseThrow().getRoutersList();
    return routers.size() == 1
        ? List.of(UUID.fromString(routers.get(0)))
        : routers.stream().map(UUID::fromString).distinct().toList();
  }

  /**
   * Returns the row that translates sources at a port. Rows whose external address is at this port
   * take precedence; {@link #first} chooses among them.
   */
  static UUID firstAt(RouterPort port, Collection<UUID> nats, Reads network) {
    if (nats.size() == 1) {
      return nats.iterator().next();
    }
    var own =
        nats.stream()
            .filter(
                nat ->
                    network
                        .ask(new GatewayPortOf(nat, port.router()))
                        .equals(Optional.of(port.uuid())))
            .toList();
    return first(own.isEmpty() ? nats : own, network);
  }

  /**
   * Returns the row that applies if several select the same packets: rows of type dnat_and_snat
   * take precedence, then the oldest row.
   */
  static UUID first(Collection<UUID> nats, Reads network) {
    return nats.size() == 1
        ? nats.iterator().next()
        : nats.stream()
            .flatMap(uuid -> network.row(Nat.class, uuid).stream())
            .min(
                Comparator.<Row, Boolean>comparing(row -> !row.as(Nat.class).getType().equals(BOTH))
                    .thenComparing(Routing.FIRST))
            .map(Row::uuid)
            .orElseThrow();
  }
}
