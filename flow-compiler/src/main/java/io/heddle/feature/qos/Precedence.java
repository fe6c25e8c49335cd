package io.heddle.feature.qos;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.qos.QosPackets.Applied;
import io.heddle.feature.qos.QosPackets.EffectOf;
import io.heddle.feature.qos.QosPackets.PacketsOf;
import io.heddle.framework.expression.Product;
import io.heddle.framework.flow.FilterTables.QosBands;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.topology.Routing;
import io.heddle.model.schema.Row;
import io.heddle.v1.Qos;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The order of rules that have the same priority and can match the same packet. Rules about certain
 * ports come first, then those with a lower rate, then older ones. So a rule about one port is
 * compared only with others about this port, however many ports have rules.
 */
final class Precedence {
  /** Limit on the rules of each kind with which a rule is compared: the first ones. */
  static final int COMPARED = 100;

  private Precedence() {}

  /** Rules of one priority that are compared with each other. */
  private record Rivals(UUID logicalSwitch, boolean leaving, int priority, Shared shared) {}

  /** What these rules have in common. */
  private sealed interface Shared {
    /** They are about this port. */
    record Port(int key) implements Shared {}

    /** Each of them is about certain ports. */
    record CertainPorts() implements Shared {}

    /** They may match packets of any port. */
    record AnyPort() implements Shared {}

    /** They match these packets. */
    record Packets(Product product) implements Shared {}
  }

  /** The ports that a rule is about; none if it may match packets of any port. */
  private record PortsOf(Applied applied) implements Query<Set<Integer>> {
    @Override
    public Set<Integer> answer(Reads network) {
      var field = network.ask(new EffectOf(applied.qos())).port();
      var products = network.ask(new PacketsOf(applied)).products();
      var ports =
          products.stream()
              .flatMap(product -> product.common().get(field).stream())
              .map(port -> (int) port.value().low())
              .toList();
      return ports.size() == products.size() ? Set.copyOf(ports) : Set.of();
    }
  }

  private static Rivals rivals(Applied applied, Shared shared, Reads network) {
    var effect = network.ask(new EffectOf(applied.qos()));
    return new Rivals(applied.logicalSwitch(), effect.leaving(), effect.priority(), shared);
  }

  /** What a rule shares with those that it is compared with first. */
  private static Stream<Shared> shared(Applied applied, Set<Integer> ports, Reads network) {
    return Stream.concat(
        ports.isEmpty() ? Stream.of(new Shared.AnyPort()) : ports.stream().map(Shared.Port::new),
        network.ask(new PacketsOf(applied)).products().stream().map(Shared.Packets::new));
  }

  static final Relation<Rivals, Applied> RIVALS =
      new Relation<>(
          "QOS_RIVALS",
          Domain.keys(QosPackets.APPLIED),
          (applied, network) -> {
            var ports = network.ask(new PortsOf(applied));
            var certain = ports.isEmpty() ? List.<Shared>of() : List.of(new Shared.CertainPorts());
            return Stream.concat(certain.stream(), shared(applied, ports, network))
                .distinct()
                .map(shared -> new Pair<>(rivals(applied, shared, network), applied))
                .toList();
          });

  /** The first rules in order. A query of its own, so that many rules are sorted only once. */
  private record FirstOf(Rivals rivals) implements Query<List<Applied>> {
    @Override
    public List<Applied> answer(Reads network) {
      return network.related(RIVALS, rivals).stream()
          .map(applied -> Place.of(applied, network))
          .sorted(Place.ORDER)
          .limit(COMPARED)
          .map(Place::applied)
          .toList();
    }
  }

  /** A rule's place in the order. */
  private record Place(Applied applied, boolean anyPort, long rate, Row row) {
    static final Comparator<Place> ORDER =
        Comparator.comparing(Place::anyPort)
            .thenComparingLong(Place::rate)
            .thenComparing(Place::row, Routing.FIRST);

    static Place of(Applied applied, Reads network) {
      var row = network.row(Qos.class, applied.qos()).orElseThrow();
      long rate = Integer.toUnsignedLong(row.as(Qos.class).getBandwidthOrDefault("rate", 0));
      return new Place(
          applied,
          network.ask(new PortsOf(applied)).isEmpty(),
          rate > 0 ? rate : Long.MAX_VALUE,
          row);
    }
  }

  /**
   * What follows for one rule.
   *
   * @param level 0 if no rule before it matches any of its packets, 1 if such rules decide about
   *     them, 2 if there is no priority left for it, so that it cannot be applied
   * @param before the first such rule
   */
  record Rank(int level, Optional<UUID> before) {
    boolean applies() {
      return level < 2;
    }

    /** Each priority of a rule stands for two priorities of flows. */
    Priority flowPriority(int priority) {
      return QosBands.RULES.plus(2 * priority - level);
    }
  }

  record RankOf(Applied applied) implements Query<Rank> {
    @Override
    public Rank answer(Reads network) {
      var before = before(network);
      if (before.isEmpty()) {
        return new Rank(0, Optional.empty());
      }
      // The flow for packets without a rule has priority 0.
      boolean room =
          network.ask(new EffectOf(applied.qos())).priority() > 0
              && before.stream().allMatch(rule -> network.ask(new RankOf(rule)).level() == 0);
      return new Rank(room ? 1 : 2, Optional.of(before.get(0).qos()));
    }

    /** The rules that come before this one and can match the same packet. */
    private List<Applied> before(Reads network) {
      var own = Place.of(applied, network);
      var packets = network.ask(new PacketsOf(applied)).products();
      var ports = network.ask(new PortsOf(applied));
      var found = new ArrayList<Applied>();
      var certain = rivals(applied, new Shared.CertainPorts(), network);
      Stream.concat(
              own.anyPort() ? network.ask(new FirstOf(certain)).stream() : Stream.of(),
              shared(applied, ports, network)
                  .map(shared -> rivals(applied, shared, network))
                  .flatMap(rivals -> network.ask(new FirstOf(rivals)).stream()))
          .distinct()
          .filter(applied::meets)
          .filter(rule -> Place.ORDER.compare(Place.of(rule, network), own) < 0)
          .filter(rule -> Overlap.of(packets, network.ask(new PacketsOf(rule)).products()))
          .forEach(found::add);
      if (found.isEmpty() && own.anyPort() && network.related(RIVALS, certain).size() > COMPARED) {
        // One of so many probably does.
        found.add(network.ask(new FirstOf(certain)).get(0));
      }
      return found;
    }
  }
}
