package io.heddle.model.observation;

import com.google.protobuf.Message;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Finds rows by the numbers and addresses in samples. Follows commits. Not thread-safe. */
final class RowIndex {
  /** The kinds of row that make decisions. */
  private static final Set<Class<?>> DECIDING =
      Set.of(Acl.class, LogicalRouterPolicy.class, StaticRoute.class, LoadBalancer.class);

  /** The number of a row in a {@link Mark}. */
  record Decider(int number) {}

  /** The external address of a rule with DNAT. */
  record Translated(Address address) {}

  private final Map<Object, Map<UUID, Row>> rows = new HashMap<>();

  RowIndex(Snapshot snapshot) {
    Stream.concat(
            DECIDING.stream(),
            Stream.of(LogicalSwitchPort.class, LogicalRouterPort.class, Nat.class))
        .flatMap(type -> snapshot.rows(type.asSubclass(Message.class)).values().stream())
        .forEach(this::add);
  }

  void follow(List<Change> changes) {
    for (var change : changes) {
      change.before().ifPresent(this::remove);
      change.after().ifPresent(this::add);
    }
  }

  /**
   * @param key a {@link Decider}, a {@link Translated} or an IP {@link Address}
   */
  Collection<Row> find(Object key) {
    return rows.getOrDefault(key, Map.of()).values();
  }

  private void add(Row row) {
    keys(row).forEach(key -> rows.computeIfAbsent(key, k -> new HashMap<>(2)).put(row.uuid(), row));
  }

  private void remove(Row row) {
    for (var key : keys(row)) {
      rows.computeIfPresent(
          key,
          (k, found) -> {
            found.remove(row.uuid());
            return found.isEmpty() ? null : found;
          });
    }
  }

  private static List<Object> keys(Row row) {
    var keys = new ArrayList<Object>();
    if (DECIDING.contains(row.value().getClass())) {
      keys.add(new Decider(Mark.number(row.uuid())));
    }
    if (row.value() instanceof LogicalSwitchPort port) {
      PortAddresses.known(port).forEach(known -> keys.addAll(known.ips()));
    } else if (row.value() instanceof LogicalRouterPort port) {
      port.getNetworksList().stream()
          .flatMap(text -> Prefix.parse(text).stream())
          .forEach(network -> keys.add(network.address()));
    } else if (row.value() instanceof Nat nat && !nat.getType().equals("snat")) {
      AddressText.address(nat.getExternalIp()).map(Translated::new).ifPresent(keys::add);
    } else if (row.value() instanceof LoadBalancer balancer) {
      balancer.getVipsMap().keySet().stream()
          .map(vip -> vip.replaceFirst("^\\[(.*)].*|^([^:]*):\\d+$", "$1$2"))
          .flatMap(text -> AddressText.address(text).stream())
          .forEach(keys::add);
    }
    return keys;
  }
}
