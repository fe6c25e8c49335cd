package io.heddle.model.observation;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.NamedRow;
import io.heddle.v1.Nat;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The addresses of services and NAT rules (fronts), and those behind them (backs). Tenants with the
 * same addresses are not told apart, so users also need a sample or a trace for a translation.
 */
final class Translations {
  private final Grouped<Target, Target> backs = new Grouped<>();
  private final Grouped<Target, Target> fronts = new Grouped<>();
  private final Grouped<Target, NamedRow> services = new Grouped<>();
  private final Set<String> external = new HashSet<>();

  Translations(Snapshot snapshot) {
    snapshot.values(Nat.class).forEach(this::add);
    snapshot.rows(LoadBalancer.class).values().forEach(this::add);
  }

  private void add(Nat nat) {
    var front = Target.parse(nat.getExternalIp(), "");
    front.map(Target::address).ifPresent(external::add);
    if (front.isPresent() && !nat.getType().equals("snat")) {
      Target.parse(nat.getLogicalIp(), "").ifPresent(back -> add(front.get(), back));
    }
  }

  private void add(Row row) {
    var balancer = row.as(LoadBalancer.class);
    var protocol = balancer.getProtocol().isEmpty() ? "tcp" : balancer.getProtocol();
    for (var vip : balancer.getVipsMap().entrySet()) {
      for (var front : Target.parse(vip.getKey(), protocol).stream().toList()) {
        services.put(front, RowNames.of(row));
        Stream.of(vip.getValue().split(",", -1))
            .flatMap(backend -> Target.parse(backend, protocol).stream())
            .forEach(back -> add(front, back));
      }
    }
  }

  private void add(Target front, Target back) {
    backs.put(front, back);
    fronts.put(back, front);
  }

  List<Target> backs(Target front) {
    return others(backs, front);
  }

  List<Target> fronts(Target back) {
    return others(fronts, back);
  }

  private static List<Target> others(Grouped<Target, Target> pairs, Target one) {
    return Stream.concat(
            pairs.get(one).stream(),
            pairs.get(Target.whole(one.address())).stream()
                .map(other -> new Target(other.address(), one.protocol(), one.port())))
        .filter(other -> !other.equals(one))
        .toList();
  }

  /** The load balancer with this address and port, if there is exactly one. */
  Optional<NamedRow> service(Target front) {
    var found = services.get(front);
    return found.size() == 1 ? found.stream().findFirst() : Optional.empty();
  }

  /** Whether a NAT rule gives this address to senders. */
  boolean isExternal(String address) {
    return external.contains(address);
  }
}
