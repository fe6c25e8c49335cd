package io.heddle.feature.balancer;

import com.google.common.collect.Maps;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.health.HealthChecks;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalSwitch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/** The services that load balancers offer in switches. */
public final class Services {
  static final int TCP = 6;
  public static final int UDP = 17;
  static final int SCTP = 132;

  private Services() {}

  /** Load balancers that are searched at once. */
  public sealed interface Source {
    /** Those that a switch has itself. */
    record Own(UUID logicalSwitch) implements Source {}

    /** Those that a router has itself. */
    record OfRouter(UUID router) implements Source {}

    /** Those of a group, which several switches and routers may have. */
    record Group(UUID group) implements Source {}
  }

  /**
   * The packets that clients send to a service.
   *
   * @param protocol 0 for all protocols, if the service has no port
   * @param set the name of the address set with its addresses, or empty. With a set, the endpoint
   *     has the unspecified address; see {@link SetServices}
   */
  public record Frontend(Endpoint endpoint, int protocol, String set) {
    public Frontend(Endpoint endpoint, int protocol) {
      this(endpoint, protocol, "");
    }

    public boolean isAtSet() {
      return !set.isEmpty();
    }

    /** As in {@code vips}. */
    String text() {
      var name = endpoint.ip().isIpv4() ? "$" + set : "[$" + set + "]";
      return isAtSet() ? name + ":" + endpoint.port() : endpoint.toString();
    }

    /** Adds the packets' headers to a match. */
    public Match in(Match here) {
      var ip = endpoint.ip();
      var packets = isAtSet() ? Family.of(ip).of(here) : here.andDestination(ip);
      return protocol == 0
          ? packets
          : packets.and(Field.IP_PROTO, protocol).and(port(false), endpoint.port());
    }

    /** The field for the port at one end of these packets. */
    public Field port(boolean source) {
      return switch (protocol) {
        case TCP -> source ? Field.TCP_SRC : Field.TCP_DST;
        case UDP -> source ? Field.UDP_SRC : Field.UDP_DST;
        case SCTP -> source ? Field.SCTP_SRC : Field.SCTP_DST;
        default -> throw new IllegalStateException("no port: " + this);
      };
    }
  }

  /** Matches what a back end sends to clients of a service with this protocol. */
  public static Match from(Endpoint backend, int protocol, Match here) {
    var packets = here.andSource(backend.ip());
    return protocol == 0
        ? packets
        : packets
            .and(Field.IP_PROTO, protocol)
            .and(new Frontend(backend, protocol).port(true), backend.port());
  }

  /**
   * Where the row of a load balancer has one meaning.
   *
   * @param chassis the only chassis, if the row contains variables or each chassis uses only its
   *     own back ends; otherwise empty
   */
  public record Scope(UUID loadBalancer, Optional<UUID> chassis) {}

  /**
   * A service in one place.
   *
   * @param chassis the only chassis that has it; empty for all
   */
  public record Offer(Source source, Frontend frontend, Optional<UUID> chassis) {
    /** Priority of its flows. A chassis may have a service of its own instead of a common one. */
    public int priority() {
      return (frontend.protocol() == 0 ? 100 : 200) + (chassis.isPresent() ? 1 : 0);
    }
  }

  /**
   * What the row of a load balancer says.
   *
   * @param vips kept so that the next version of the row is parsed only where it differs
   */
  public record Offers(
      Scope scope, Map<Frontend, Offering> all, List<String> faults, ServiceRow.Vips vips) {
    /** Those with an address of their own. */
    public Map<Frontend, Offering> services() {
      return Maps.filterKeys(all, frontend -> !frontend.isAtSet());
    }
  }

  public record OffersOf(Scope scope) implements Query<Offers> {
    @Override
    public Offers answer(Reads network) {
      return offers(ServiceRow.Vips.NONE, network);
    }

    @Override
    public Offers revise(Offers earlier, Reads network) {
      return offers(earlier.vips(), network);
    }

    private Offers offers(ServiceRow.Vips earlier, Reads network) {
      var row = network.get(LoadBalancer.class, scope.loadBalancer()).orElseThrow();
      var faults = new ArrayList<String>();
      var vips = earlier.with(row, vips(row, network, faults));
      var services = vips.services(faults);
      var hairpins = ServiceRow.hairpins(row, faults);
      if (LocalBackends.are(row)) {
        LocalBackends.check(row, services.values(), faults);
      }
      SetServices.check(services.keySet(), network, faults);
      var options = ServiceOptions.of(row, services.keySet(), network, faults);
      var only = scope.chassis().filter(_ -> LocalBackends.are(row));
      var offerings = LinkedHashMap.<Frontend, Offering>newLinkedHashMap(services.size());
      services.forEach(
          (frontend, all) -> {
            var service = frontend.endpoint();
            var working =
                HealthChecks.available(
                    scope.loadBalancer(), scope.chassis(), service, all, network);
            var usable =
                only.isEmpty()
                    ? working
                    : LocalBackends.at(scope.loadBalancer(), only.get(), working, network);
            boolean elsewhere = usable.isEmpty() && !working.isEmpty();
            offerings.put(
                frontend,
                new Offering(usable, all, elsewhere, hairpin(hairpins, service), options));
          });
      return new Offers(scope, offerings, List.copyOf(faults), vips.ifMany());
    }

    private static Optional<Address> hairpin(List<Address> hairpins, Endpoint service) {
      return hairpins.isEmpty()
          ? Optional.empty()
          : hairpins.stream().filter(ip -> Family.of(ip) == Family.of(service.ip())).findFirst();
    }

    /** The services as text, with the values of variables. */
    private Map<String, String> vips(LoadBalancer row, Reads network, List<String> faults) {
      if (!Templates.is(row)) {
        return row.getVipsMap();
      }
      var variables = scope.chassis().map(in -> network.ask(new Templates.VariablesOf(in)));
      return Templates.vips(row, variables, faults);
    }
  }

  /** A service of a load balancer in one of its places. */
  private record Offered(Scope scope, Frontend frontend, Source source, Offering offering) {}

  private record OfferedBy(Offering.Key key, Source source) implements Query<Offered> {
    @Override
    public Offered answer(Reads network) {
      return new Offered(key.scope(), key.frontend(), source, Offering.of(key, network));
    }
  }

  /** A join, so that one more switch of a load balancer costs nothing for its other switches. */
  private static final Relation<OfferedBy, Source> PLACED =
      Relation.derived(
          "PLACED_SERVICES",
          Derivation.join(
              Relation.derived(
                  "SERVICES_OF_SCOPES",
                  Derivation.each(
                      Offering.ALL, (key, offering) -> List.of(new Pair<>(key.scope(), key)))),
              ServiceScopes.SCOPES,
              (key, source) -> new Pair<>(new OfferedBy(key, source), source)));

  private static final Facts<OfferedBy, Offered> OFFERED =
      new Facts<>(Domain.keys(PLACED), offered -> offered);

  /** The load balancers that have a service, normally one. */
  public static final Relation<Offer, UUID> OFFERS = offers("OFFERS", false);

  static Relation<Offer, UUID> offers(String name, boolean atSets) {
    return ofServices(
        name,
        (offered, source, frontend) ->
            frontend.isAtSet() != atSets || (atSets && source instanceof Source.OfRouter)
                ? Stream.of()
                : Stream.of(
                    new Pair<>(
                        new Offer(source, frontend, offered.scope().chassis()),
                        offered.scope().loadBalancer())));
  }

  /** The load balancers that have a service of either kind. */
  static Set<UUID> offering(Offer offer, Reads network) {
    return network.related(offer.frontend().isAtSet() ? SetServices.OFFERS : OFFERS, offer);
  }

  /** Numbers of back ends that services have, each mapped to itself. */
  public static final Relation<Integer, Integer> SIZES =
      ofServices(
          "SIZES",
          (offered, source, frontend) -> {
            int size = offered.offering().working().size();
            return Stream.of(new Pair<>(size, size));
          });

  /** Sources that have services, each mapped to itself. */
  private static final Relation<Source, Source> FILLED =
      sources("FILLED_SOURCES", (offered, frontend) -> true);

  /** Sources with services that answer clients if they have no back end, mapped to themselves. */
  static final Relation<Source, Source> REJECTING =
      sources(
          "REJECTING_SOURCES", (offered, frontend) -> offered.offering().rowOptions().rejects());

  /** Sources with services for all packets to an address, mapped to themselves. */
  public static final Relation<Source, Source> WITHOUT_PORT =
      sources("SOURCES_WITHOUT_PORT", (offered, frontend) -> frontend.protocol() == 0);

  private static Relation<Source, Source> sources(
      String name, BiPredicate<Offered, Frontend> have) {
    return ofServices(
        name,
        (offered, source, frontend) ->
            Stream.of(new Pair<>(source, source)).filter(pair -> have.test(offered, frontend)));
  }

  /**
   * An address at which a source has services for datagrams.
   *
   * @param chassis the only chassis where it has them; empty for all
   */
  public record DatagramAddress(Source source, Address ip, Optional<UUID> chassis) {}

  /** These services. Only the first fragment of a datagram shows which one it is for. */
  public static final Relation<DatagramAddress, Frontend> DATAGRAMS =
      ofServices(
          "DATAGRAM_SERVICES",
          (offered, source, frontend) ->
              frontend.protocol() == UDP && !frontend.isAtSet()
                  ? Stream.of(
                      new Pair<>(
                          new DatagramAddress(
                              source, frontend.endpoint().ip(), offered.scope().chassis()),
                          frontend))
                  : Stream.of());

  /**
   * An address that is a back end of services of one source.
   *
   * @param chassis the only chassis where it is one; empty for all
   */
  public record Backend(Source source, Address ip, Optional<UUID> chassis) {}

  /**
   * A use of a back end.
   *
   * @param client the source address of its connections to itself
   * @param service its port there, if the service has one
   */
  public record Use(Address client, Frontend service, int port) {
    /** Adds to a match of packets from the back end that they may be replies to itself. */
    public Match replies(Match here) {
      var to = here.and(Family.of(client).destination(), Bits.of(client));
      return service.protocol() == 0
          ? to
          : to.and(Field.IP_PROTO, service.protocol()).and(service.port(true), port);
    }
  }

  /** Back ends, and the services that they belong to. */
  public static final Relation<Backend, Use> BACKENDS =
      ofServices(
          "BACKENDS",
          (offered, source, frontend) -> {
            var service = frontend.endpoint();
            var client = offered.offering().hairpin().orElse(service.ip());
            // Connections of a back end that no longer works may still exist.
            return offered.offering().backends().stream()
                .map(
                    backend ->
                        new Pair<>(
                            new Backend(source, backend.ip(), offered.scope().chassis()),
                            new Use(
                                client,
                                frontend,
                                backend.port() == 0 ? service.port() : backend.port())));
          });

  /** The ports of the back ends that switches may have. */
  static final Relation<BackendPorts.Port, Source> BACKEND_PORTS =
      ofServices(
          "BACKEND_PORTS",
          (offered, source, frontend) ->
              offered.offering().backends().stream()
                  .filter(any -> !(source instanceof Source.OfRouter))
                  .map(
                      backend ->
                          new BackendPorts.Port(
                              source instanceof Source.Own own
                                  ? Optional.of(own.logicalSwitch())
                                  : Optional.empty(),
                              Family.of(backend.ip()),
                              frontend.protocol(),
                              backend.of(frontend.endpoint()).port()))
                  .map(port -> new Pair<>(port, source)));

  private interface PairsOf<K, V> {
    Stream<Pair<K, V>> of(Offered offered, Source source, Frontend frontend);
  }

  /** Derives pairs from each service in each place. */
  private static <K, V> Relation<K, V> ofServices(String name, PairsOf<K, V> pairs) {
    Function<Offered, Collection<Pair<K, V>>> all =
        offered -> pairs.of(offered, offered.source(), offered.frontend()).distinct().toList();
    return new Relation<>(name, OFFERED, all);
  }

  /** Switches in which load balancers have services, and where these come from. */
  public static final Relation<UUID, Source> SOURCES_IN =
      new Relation<>(
          "SOURCES_IN",
          ServiceScopes.SWITCHES.of(),
          (uuid, network) -> {
            var row = network.get(LogicalSwitch.class, uuid).orElseThrow();
            var own = new Source.Own(uuid);
            return filled(own, row.getLoadBalancerGroupList(), network).stream()
                .map(source -> new Pair<UUID, Source>(uuid, source))
                .toList();
          });

  /** The sources with services, of a switch or router with these groups. */
  static List<Source> filled(Source own, List<String> groups, Reads network) {
    if (groups.isEmpty()) {
      return network.related(FILLED, own).isEmpty() ? List.of() : List.of(own);
    }
    var sources = new LinkedHashSet<Source>(List.of(own));
    groups.forEach(group -> sources.add(new Source.Group(UUID.fromString(group))));
    return sources.stream()
        .filter(source -> !network.related(FILLED, source).isEmpty())
        .filter(source -> source.equals(own) || network.ask(new KeyOf(source)) > 0)
        .toList();
  }

  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          Offering.ALL,
          OFFERS,
          SIZES,
          FILLED,
          REJECTING,
          WITHOUT_PORT,
          DATAGRAMS,
          BACKENDS,
          BACKEND_PORTS,
          SOURCES_IN);

  /** The number of a source in flows; 0 for those that a switch or router has itself. */
  public record KeyOf(Source source) implements Query<Integer> {
    @Override
    public Integer answer(Reads network) {
      return source instanceof Source.Group in
          ? network.get(LoadBalancerGroup.class, in.group()).orElseThrow().getGroupKey()
          : 0;
    }
  }
}
