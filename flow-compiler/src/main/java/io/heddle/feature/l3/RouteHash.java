package io.heddle.feature.l3;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.Multipath;
import io.heddle.framework.flow.GroupActions.Multipath.Hash;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.PacketActions.Move;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses one of several routes by their {@code selection_fields}: packets that agree in these
 * headers take the same route. As in OVN, only the fields that all the routes name count, and ports
 * imply the protocol.
 *
 * <p>OpenFlow 1.3 has no hash of chosen fields, but Open vSwitch can hash the source MAC address.
 * So that address holds 32 bits of the headers and the hash of the earlier bits, until all are
 * hashed.
 *
 * @param names the fields that apply to this IP version; not empty
 */
record RouteHash(Family family, Set<String> names) {
  private static final int PORTS = 110;
  private static final int OTHERS = 100;

  private static final int MAC_BITS = 48;
  private static final int HASH_BITS = MAC_BITS - Integer.SIZE;

  private record Transport(int protocol, Field source, Field destination) {}

  private static final List<Transport> TRANSPORTS =
      List.of(
          new Transport(HeaderOffsets.TCP, Field.TCP_SRC, Field.TCP_DST),
          new Transport(HeaderOffsets.UDP, Field.UDP_SRC, Field.UDP_DST),
          new Transport(HeaderOffsets.SCTP, Field.SCTP_SRC, Field.SCTP_DST));

  /** The hash of some routes; empty if they choose by all addresses and ports. */
  static Optional<RouteHash> of(Family family, List<StaticRoute> routes) {
    var names = new HashSet<>(routes.get(0).getSelectionFieldsList());
    routes.forEach(route -> names.retainAll(route.getSelectionFieldsList()));
    if (routes.stream()
        .allMatch(
            route ->
                hasPorts(route.getSelectionFieldsList())
                    || route.getSelectionFieldsList().contains("ip_proto"))) {
      names.add("ip_proto");
    }
    boolean source = names.remove("ipv6_src");
    boolean destination = names.remove("ipv6_dst");
    // Without names for IPv6, those of IPv4 apply to it, as for load balancers.
    if (family == Family.IPV6 && (source || destination)) {
      names.removeAll(Set.of("ip_src", "ip_dst"));
      if (source) {
        names.add("ip_src");
      }
      if (destination) {
        names.add("ip_dst");
      }
    }
    return names.isEmpty() ? Optional.empty() : Optional.of(new RouteHash(family, names));
  }

  private static boolean hasPorts(Collection<String> names) {
    return names.contains("tp_src") || names.contains("tp_dst");
  }

  /** Emits the flows that choose a member of the group. */
  void emit(NextHops.Group group, Layer layer, Emission.Sink out) {
    var packets =
        family.of(Match.of(Field.DATAPATH, group.datapath())).and(Field.ECMP_GROUP, group.group());
    out.flow(layer, flow(OTHERS, packets, List.of(), group));
    for (var transport : hasPorts(names) ? TRANSPORTS : List.<Transport>of()) {
      // All fragments of a datagram take one route, so the first one's ports do not count.
      var whole =
          packets
              .and(Field.IP_PROTO, transport.protocol())
              .and(Field.IP_FRAG, Bits.ZERO, Bits.of(1));
      var ports =
          Stream.concat(
              named("tp_src", transport.source()), named("tp_dst", transport.destination()));
      out.flow(layer, flow(PORTS, whole, ports.toList(), group));
    }
  }

  private Stream<Field> named(String name, Field field) {
    return names.contains(name) ? Stream.of(field) : Stream.empty();
  }

  private Flow flow(int priority, Match packets, List<Field> ports, NextHops.Group group) {
    var actions = new ArrayList<Action>();
    actions.add(new Move(Field.ETH_SRC, 0, Field.SWAP, 0, MAC_BITS));
    if (!names.contains("eth_src")) {
      actions.add(load(Field.ETH_SRC, 0));
    }
    Stream.of(
            named("eth_dst", Field.ETH_DST),
            named("ip_proto", Field.IP_PROTO),
            named("ip_src", family.source()),
            named("ip_dst", family.destination()),
            ports.stream())
        .flatMap(fields -> fields)
        .forEach(field -> mix(field, actions));
    actions.add(new Multipath(Hash.ETH_SRC, group.hops().size(), Field.ECMP_MEMBER));
    actions.add(new Move(Field.SWAP, 0, Field.ETH_SRC, 0, MAC_BITS));
    return Flow.of(Table.ROUTER_IN_HASH, priority, packets, actions).then(Table.ROUTER_IN_ECMP);
  }

  /** Makes the source MAC address depend on its present value and on a field. */
  private static void mix(Field field, List<Action> actions) {
    for (int offset = 0; offset < field.width(); offset += Integer.SIZE) {
      actions.add(new Multipath(Hash.ETH_SRC, 1 << HASH_BITS, Field.ECMP_MEMBER));
      actions.add(new Move(Field.ECMP_MEMBER, 0, Field.ETH_SRC, Integer.SIZE, HASH_BITS));
      actions.add(
          new Move(
              field, offset, Field.ETH_SRC, 0, Math.min(Integer.SIZE, field.width() - offset)));
    }
  }
}
