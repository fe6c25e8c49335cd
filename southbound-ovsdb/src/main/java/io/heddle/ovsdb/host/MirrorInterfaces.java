package io.heddle.ovsdb.host;

import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.v1.MirrorPort;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Compares the interfaces that take the copies of mirrors with the host's {@link MirrorPort} rows.
 * They have {@code external_ids:mirror-id}, as for OVN.
 *
 * @param operations changes that are missing in the store
 * @param faults interfaces that cannot be used, worded for operators
 */
record MirrorInterfaces(List<Operation> operations, List<String> faults) {
  static final String ID = "mirror-id";

  /** Limit on these interfaces per host. */
  static final int PER_HOST = 1_000;

  static MirrorInterfaces of(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    var faults = new ArrayList<String>();
    var operations = new ArrayList<Operation>();
    var stored = new HashMap<String, UUID>();
    for (var uuid : snapshot.index(MirrorPort.class, "chassis", chassis.uuid().toString())) {
      stored.put(snapshot.get(MirrorPort.class, uuid).orElseThrow().getMirrorId(), uuid);
    }
    for (var one : interfaces(host, bridge, faults).entrySet()) {
      var observed =
          MirrorPort.newBuilder()
              .setChassis(chassis.uuid().toString())
              .setMirrorId(one.getKey())
              .setInterface(one.getValue().name())
              .setOfport(one.getValue().ofport().orElseThrow())
              .build();
      var row = Optional.ofNullable(stored.remove(one.getKey()));
      if (row.isEmpty()) {
        operations.add(Edit.put(observed));
      } else if (!snapshot.get(MirrorPort.class, row.get()).orElseThrow().equals(observed)) {
        operations.add(Edit.put(row.get(), observed));
      }
    }
    // First, because another row may have the same interface now.
    stored.values().forEach(row -> operations.add(0, Edit.delete(MirrorPort.class, row)));
    return new MirrorInterfaces(List.copyOf(operations), List.copyOf(faults));
  }

  /** The interfaces that can be used, by mirror-id; of several with the same one, the first. */
  private static Map<String, Interface> interfaces(
      HostState host, Bridge bridge, List<String> faults) {
    var found = new TreeMap<String, Interface>();
    host.infrastructureOf(bridge).stream()
        .flatMap(port -> host.interfacesOf(port).stream())
        .filter(one -> !one.externalIds().getOrDefault(ID, "").isEmpty())
        .filter(one -> one.ofport().isPresent())
        .filter(one -> isValid(one, faults))
        .limit(PER_HOST)
        .forEach(
            one -> {
              var first = found.putIfAbsent(one.externalIds().get(ID), one);
              if (first != null) {
                faults.add(
                    "the interfaces "
                        + HostText.quote(first.name())
                        + " and "
                        + HostText.quote(one.name())
                        + " have the same external_ids:mirror-id; the first one is used: correct"
                        + " the other");
              }
            });
    return found;
  }

  private static boolean isValid(Interface one, List<String> faults) {
    var kind = Schema.rows().kind(MirrorPort.class);
    var fault =
        HostText.fault(kind.column("interface"), one.name())
            .map(why -> "the interface name " + HostText.quote(one.name()) + " " + why)
            .or(
                () ->
                    HostText.fault(kind.column("mirror_id"), one.externalIds().get(ID))
                        .map(
                            why ->
                                "external_ids:mirror-id of interface "
                                    + HostText.quote(one.name())
                                    + " "
                                    + why));
    fault.ifPresent(why -> faults.add(why + "; correct it"));
    return fault.isEmpty();
  }
}
