package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import com.google.common.hash.Hashing;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.feature.balancer.Services.KeyOf;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.v1.AddressSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Services that switches offer at one port of all addresses of an address set, such as the node
 * ports of Kubernetes. They take flows for each address and for each service, but none for the
 * pairs: one look-up finds the address, and a second one the port. A service of the address itself
 * with the same port takes precedence.
 */
public final class SetServices {
  /** "$SET:PORT" for IPv4, and "[$SET]:PORT" for IPv6. */
  private static final Pattern VIP =
      Pattern.compile("(?:\\$(?<four>[\\w.]+)|\\[\\$(?<six>[\\w.]+)]):(?<port>[1-9]\\d{0,4})");

  private static final int LAST_PORT = 0xffff;
  private static final int PRIORITY = 200;

  /** These bits of {@link Field#SERVICE_SOURCE} tell the two look-ups from all others. */
  private static final long ADDRESSES = 1L << 30;

  private static final long PORTS = 3L << 30;

  /** The highest bit of a group's key. */
  private static final int HIGH_KEYS = 1 << 19;

  /** An address set at which a source has services. */
  private record Named(Source source, String set) {}

  /** As {@link Services#OFFERS}, which lacks these services because routers ignore them. */
  static final Relation<Offer, UUID> OFFERS = Services.offers("OFFERS_AT_SETS", true);

  private static final Relation<Source, Named> SETS =
      new Relation<>(
          "SETS_OF_SERVICES",
          Domain.keys(OFFERS),
          (offer, network) ->
              List.of(
                  new Pair<>(offer.source(), new Named(offer.source(), offer.frontend().set()))));

  static final List<Relation<?, ?>> RELATIONS = List.of(OFFERS, SETS);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(OFFERS), Backends::emit),
          Rule.forEach(Domain.keys(OFFERS), Reports::emitRivals),
          Rule.forEach(Domain.keys(SETS), SetServices::emitAddresses));

  private SetServices() {}

  /** The single addresses in the AddressSet row with this name; none without such a row. */
  public record AddressesOf(String set) implements Query<List<Address>> {
    @Override
    public List<Address> answer(Reads network) {
      return network.index(AddressSet.class, "name", set).stream()
          .flatMap(uuid -> network.get(AddressSet.class, uuid).stream())
          .flatMap(row -> row.getAddressesList().stream())
          .flatMap(text -> AddressText.address(text).stream())
          .distinct()
          .toList();
    }
  }

  /** Reads a key of {@code vips}; empty if it names no set. */
  static Optional<Frontend> parse(String key, int protocol) {
    var parts = key.contains("$") ? VIP.matcher(key.strip()) : null;
    if (parts == null || !parts.matches() || Integer.parseInt(parts.group("port")) > LAST_PORT) {
      return Optional.empty();
    }
    boolean ipv4 = parts.group("four") != null;
    var any = (ipv4 ? Family.IPV4 : Family.IPV6).address(Bits.ZERO);
    var endpoint = new Endpoint(any, Integer.parseInt(parts.group("port")));
    return Optional.of(new Frontend(endpoint, protocol, parts.group(ipv4 ? "four" : "six")));
  }

  /** Reports a set that does not exist. */
  static void check(Collection<Frontend> services, Reads network, List<String> faults) {
    services.stream()
        .filter(Frontend::isAtSet)
        .map(Frontend::set)
        .distinct()
        .filter(set -> network.index(AddressSet.class, "name", set).isEmpty())
        .forEach(set -> faults.add("vips: there is no address set " + set + "; create it"));
  }

  /** If the first look-up finds no address, the second one repeats it without effect. */
  static Stream<Action> lookUps(Collection<Source> sources, Reads network) {
    return sources.stream()
        .flatMap(source -> network.related(SETS, source).stream())
        .map(named -> token(named.set, network.ask(new KeyOf(named.source))))
        .sorted()
        .flatMap(
            token ->
                Stream.of(
                    load(Field.SERVICE_SOURCE, ADDRESSES | token),
                    resubmit(Stage.SERVICE_LOOKUP),
                    resubmit(Stage.SERVICE_LOOKUP)));
  }

  /** Restricts a match to the second look-up, for a source with this key. */
  static Match sought(Frontend service, int key, Match packets) {
    return packets.and(Field.SERVICE_SOURCE, PORTS | token(service.set(), key));
  }

  /**
   * Returns what replaces the source's key in {@link Field#SERVICE}. The service's flows match no
   * address, so they need this to tell its packets from those to the same port of a VIP.
   */
  static int key(Frontend service, int key) {
    return key ^ (HIGH_KEYS | (int) (token(service.set(), key) % HIGH_KEYS));
  }

  private static long token(String set, int key) {
    long hash = Hashing.farmHashFingerprint64().hashUnencodedChars(key + " " + set).asLong();
    return hash & (ADDRESSES - 1);
  }

  private static void emitAddresses(Source source, Reads network, Emission.Sink out) {
    for (var named : network.related(SETS, source)) {
      long token = token(named.set, network.ask(new KeyOf(source)));
      var here = Service.here(source, network).and(Field.SERVICE_SOURCE, ADDRESSES | token);
      var found = load(Field.SERVICE_SOURCE, PORTS | token);
      for (var ip : network.ask(new AddressesOf(named.set))) {
        out.flow(
            Balancing.SWITCH.layer(source),
            Flow.of(Table.SERVICE_OF, PRIORITY, here.andDestination(ip), found));
      }
    }
  }
}
