package io.heddle.feature.bfd;

import com.google.protobuf.Message;
import inet.ipaddr.IPAddressString;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.gateway.WatchedExits;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Bfd;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.StaticRoute;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Queries about next hops that routers monitor with BFD. */
public final class Monitoring {
  private Monitoring() {}

  /** Whether a route depends on a session, that is, whether both lead to the same address. */
  public static boolean depends(StaticRoute route, Bfd session) {
    var nexthop = new IPAddressString(route.getNexthop()).getAddress();
    return nexthop != null && nexthop.equals(new IPAddressString(session.getDstIp()).getAddress());
  }

  /** Whether a policy depends on a session, because this leads to one of its next hops. */
  public static boolean depends(LogicalRouterPolicy policy, Bfd session) {
    var peer = new IPAddressString(session.getDstIp()).getAddress();
    return policy.getNexthopsList().stream()
        .anyMatch(hop -> new IPAddressString(hop).getAddress().equals(peer));
  }

  /** Whether any route or policy depends on a session. */
  public static boolean used(RowSource rows, UUID uuid, Bfd session) {
    return rows(StaticRoute.class, "bfd", uuid, rows).anyMatch(route -> depends(route, session))
        || rows(LogicalRouterPolicy.class, "bfd_sessions", uuid, rows)
            .anyMatch(policy -> depends(policy, session));
  }

  private static <M extends Message> Stream<M> rows(
      Class<M> type, String column, UUID session, RowSource rows) {
    return rows.values(type, column, session.toString());
  }

  /** Whether routes, policies or BGP depend on a session. */
  public record Used(UUID session) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var row = network.get(Bfd.class, session).orElseThrow();
      return used(network, session, row) || WatchedExits.includes(row, network);
    }
  }

  /**
   * Sessions with a neighbour that routes depend on. There can be several, because an address has
   * several spellings.
   */
  public static final Relation<Neighbour, UUID> SESSIONS =
      Relation.toSubjects(
          "BFD_SESSIONS",
          Domain.rows(Bfd.class),
          (uuid, network) ->
              Optional.of(uuid)
                  .filter(session -> network.ask(new Used(session)))
                  .flatMap(session -> network.get(Bfd.class, session))
                  .map(row -> Neighbour.of(row.getLogicalPort(), row.getDstIp()))
                  .stream());
}
