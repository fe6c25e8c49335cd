package io.heddle.it.simulation;

import io.heddle.model.state.Snapshot;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** The users of an optional feature, and what they expect at rest. */
interface Workload {
  enum Kind {
    GATEWAYS,
    HEALTH,
    BFD,
    MULTICAST,
    NAMES,
    HOSTS,
    ROUTES,
    KUBERNETES;

    /** The file of its {@link RandomRows}. */
    Optional<String> file() {
      return this == MULTICAST || this == KUBERNETES
          ? Optional.empty()
          : Optional.of(name().toLowerCase(Locale.ROOT));
    }

    Workload start(SimulatedCluster cluster, IntFunction<Guest> guests) {
      return switch (this) {
        case GATEWAYS -> new GatewayWorkload(cluster, guests.apply(3));
        case HEALTH -> new HealthWorkload(List.of(guests.apply(1), guests.apply(2)));
        case BFD -> new BfdWorkload(guests.apply(1));
        case MULTICAST -> new MulticastWorkload(cluster.log(), guests.apply(2));
        case NAMES -> new NamesWorkload(guests.apply(2));
        case HOSTS -> guests.apply(4)::move;
        case ROUTES -> new RouteWorkload();
        case KUBERNETES -> cluster.kubernetes().orElseThrow();
      };
    }
  }

  /** Does one thing that is not a commit. */
  void change(RandomGenerator random);

  /** Ends the faults that it has caused. */
  default void heal() {}

  /** What is not yet as the users want it. */
  default List<String> lacking(Snapshot rows) {
    return List.of();
  }

  static List<String> expect(String what, Object expected, Object actual) {
    return expected.equals(actual)
        ? List.of()
        : List.of(what + ": " + actual + " instead of " + expected);
  }
}
