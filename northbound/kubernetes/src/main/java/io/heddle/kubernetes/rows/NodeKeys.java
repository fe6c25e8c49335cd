package io.heddle.kubernetes.rows;

import com.google.common.base.Splitter;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Gives all nodes the public WireGuard key that each one reports in its chassis. Only the node's
 * own connection writes that row, and a chassis without a Node gets no access.
 */
final class NodeKeys {
  /** The key, which is empty if the node cannot encrypt, and the node's addresses. */
  private static final Pattern REPORT =
      Pattern.compile("(?:^|,)heddle-wireguard=([A-Za-z0-9+/]{43}=|)([^,]*)");

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final SharedEntries notes;
  private final Set<String> outdated = new HashSet<>();
  private final Set<UUID> movedChassis = new HashSet<>();

  NodeKeys(DesiredRows rows, NodeRows nodes, SharedEntries notes) {
    this.rows = rows;
    this.nodes = nodes;
    this.notes = notes;
  }

  void changed(Change change) {
    if (change.kind().type() == Chassis.class) {
      change.sides().forEach(row -> outdated.add(row.name()));
    } else if (change.kind().type() == Encap.class) {
      change
          .sides()
          .forEach(row -> movedChassis.add(UUID.fromString(row.as(Encap.class).getChassis())));
    }
  }

  void nodeChanged(String name) {
    outdated.add(name);
  }

  /** Returns the nodes whose chassis may have another report than at the last {@link #settle}. */
  Set<String> outdated() {
    return outdated;
  }

  void settle(Snapshot snapshot) {
    movedChassis.forEach(
        uuid -> snapshot.row(Chassis.class, uuid).ifPresent(row -> outdated.add(row.name())));
    for (var name : outdated) {
      rows.remove(owner(name));
      var note =
          snapshot
              .rowByName(Chassis.class, name)
              .flatMap(
                  chassis -> nodes.get(name).flatMap(node -> publish(node, chassis, snapshot)));
      notes.replace(NodeRows.id(owner(name)), note.stream().toList());
    }
    movedChassis.clear();
    outdated.clear();
  }

  private Optional<SharedEntries.Entry> publish(Node node, Row chassis, Snapshot snapshot) {
    var report =
        REPORT.matcher(chassis.as(Chassis.class).getOtherConfigOrDefault("ovn-cms-options", ""));
    if (!report.find()) {
      return Optional.empty();
    }
    var name = chassis.name();
    if (report.group(1).isEmpty()) {
      var fault =
          "the node cannot encrypt, so its pods reach no other node; read the log of its pod of heddle-node";
      var part = Part.about(NodeRows.id(name), node.uid(), owner(name));
      part.faults().add(fault);
      rows.replace(part);
    }
    var endpoint =
        snapshot
            .values(Encap.class, "chassis", chassis.uuid().toString())
            .map(Encap::getIp)
            .findFirst();
    var addresses =
        Splitter.on(';')
            .splitToStream(report.group(2))
            .flatMap(text -> AddressText.address(text).stream())
            .filter(node.addresses()::contains)
            .distinct()
            .toList();
    return Optional.of(Notes.wireguard(name, report.group(1), endpoint, addresses));
  }

  private static String owner(String node) {
    return "key of " + NodeRows.id(node);
  }
}
