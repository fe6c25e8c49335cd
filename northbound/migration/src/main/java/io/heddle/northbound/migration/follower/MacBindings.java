package io.heddle.northbound.migration.follower;

import io.heddle.model.relation.Datum;
import io.heddle.model.schema.FieldRules;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.northbound.ovsdb.client.DatabaseRows.Changed;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.MacBinding;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Exchanges the MAC addresses that routers have learned. A host may need an address that only a
 * gateway of the other controller has seen. Only OVN's side ends a binding, because Heddle does not
 * know whether OVN's hosts still use it.
 */
final class MacBindings implements Step {
  /** The delay before Heddle gets a binding again that it has deleted. */
  private static final Duration AGAIN = Duration.ofSeconds(1);

  private final OvnNetwork network;
  private final TwoWay<List<String>> addresses;

  /** Each a router's port and an IP address. */
  private final Set<List<String>> unchecked = new LinkedHashSet<>();

  private final Set<List<String>> deleted = new HashSet<>();
  private long deletedAt;

  MacBindings(OvnNetwork network, TwoWay<List<String>> addresses) {
    this.addresses = addresses;
    this.network = network;
  }

  @Override
  public void southboundChanged(Changed change) {
    if (change.table().equals(OvnNetwork.MAC_BINDING)) {
      change.sides().map(network.southbound()::key).forEach(unchecked::add);
    }
  }

  @Override
  public void heddleChanged(Snapshot after, Change change) {
    if (change.kind().type() != MacBinding.class) {
      return;
    }
    if (change.after().isPresent()) {
      var key = key(change.after().get());
      unchecked.add(key);
      // The next round may already see a later address.
      var mac = change.after().get().as(MacBinding.class).getMac();
      network
          .southbound()
          .find(OvnNetwork.MAC_BINDING, key)
          .filter(row -> row.text("mac").equals(mac))
          .ifPresent(row -> addresses.agree(key, mac));
    } else {
      deletedAt = deleted.isEmpty() ? System.nanoTime() : deletedAt;
      deleted.add(key(change.before().orElseThrow()));
    }
  }

  static List<String> key(Row row) {
    var binding = row.as(MacBinding.class);
    return List.of(binding.getLogicalPort(), binding.getIp());
  }

  @Override
  public void hostsChanged(Snapshot snapshot) {
    var southbound = network.southbound();
    southbound.rows(OvnNetwork.MAC_BINDING).forEach(row -> unchecked.add(southbound.key(row)));
    snapshot.rows(MacBinding.class).values().forEach(row -> unchecked.add(key(row)));
  }

  @Override
  public void compare(Round round) {
    if (System.nanoTime() - deletedAt >= AGAIN.toNanos()) {
      unchecked.addAll(deleted);
      deleted.clear();
    }
    unchecked.forEach(key -> compare(round, key));
  }

  private void compare(Round round, List<String> key) {
    var original = network.southbound().find(OvnNetwork.MAC_BINDING, key);
    var own = round.find(MacBinding.class, "logical_port,ip", String.join(",", key));
    var ovn = original.map(row -> row.text("mac")).orElse("");
    var heddle = own.map(row -> row.as(MacBinding.class).getMac()).orElse("");
    boolean heddleIsRight = addresses.isHeddleRight(key, ovn, heddle);
    if (ovn.equals(heddle)) {
      return;
    }
    if (heddleIsRight && own.isPresent()) {
      write(round, own.get().as(MacBinding.class), original);
    } else if (original.isEmpty()) {
      own.ifPresent(row -> round.edit(Edit.delete(MacBinding.class, row.uuid())));
    } else {
      var copy =
          MacBinding.newBuilder().setLogicalPort(key.get(0)).setIp(key.get(1)).setMac(ovn).build();
      if (isUsable(round, copy)) {
        round.edit(Edit.put(own.map(Row::uuid).orElseGet(UUID::randomUUID), copy));
      }
    }
  }

  private static boolean isUsable(Round round, MacBinding binding) {
    var kind = Schema.rows().kind(MacBinding.class);
    return round.find(LogicalRouterPort.class, "name", binding.getLogicalPort()).isPresent()
        && FieldRules.faults(kind, binding, round.snapshot().rules()).isEmpty();
  }

  private void write(Round round, MacBinding own, Optional<DatabaseRow> original) {
    var values = new HashMap<String, Datum>();
    values.put("mac", Values.text(own.getMac()));
    values.put("timestamp", Values.number(System.currentTimeMillis()));
    if (original.isPresent()) {
      round.update(original.get(), values, "mac");
      return;
    }
    network
        .binding(own.getLogicalPort())
        .ifPresent(
            port -> {
              values.put("logical_port", Values.text(own.getLogicalPort()));
              values.put("ip", Values.text(own.getIp()));
              values.put("datapath", port.get("datapath"));
              round.insert(OvnNetwork.MAC_BINDING, values);
            });
  }

  @Override
  public void done() {
    unchecked.clear();
  }
}
