package io.heddle.northbound.migration;

import io.heddle.model.migration.Migrations;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.migration.follower.Obstacles;
import io.heddle.northbound.migration.follower.OvnConnections;
import io.heddle.northbound.migration.follower.OvnNetwork;
import io.heddle.northbound.ovsdb.client.Replica;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Migration;
import io.heddle.v1.NbGlobal;
import java.io.IOException;

/** What must hold of Heddle and of OVN before Heddle follows OVN. */
final class StartConditions {
  private StartConditions() {}

  /**
   * Reads OVN's databases.
   *
   * @param source has their addresses
   */
  static void check(Migration source, Snapshot snapshot) throws MigrationException {
    boolean running = Migrations.row(snapshot).isPresent();
    if (!running) {
      requireNoNetwork(snapshot);
    }
    try (var ovn = OvnConnections.open(source, new Replica.Indexes(), () -> {})) {
      var network = ovn.network();
      requireNorthd(network);
      if (running) {
        requireSameNetwork(network, snapshot);
      } else {
        requireNoCommonHost(network, snapshot);
      }
      var obstacles = Obstacles.of(network);
      if (!obstacles.isEmpty()) {
        throw new MigrationException(Obstacles.text(obstacles));
      }
      var readOnly = ovn.readOnly();
      if (readOnly.isPresent()) {
        throw new MigrationException(
            "Heddle must write to OVN's southbound database for the hosts that it serves; use a"
                + " listener without a role and without read_only ("
                + readOnly.get()
                + ")");
      }
    } catch (IOException e) {
      throw new MigrationException("OVN cannot be read: " + e.getMessage(), e);
    }
  }

  private static void requireNoNetwork(Snapshot snapshot) throws MigrationException {
    for (var kind : Schema.rows().kinds()) {
      boolean replaced = OvnSchema.of(kind).isPresent() && kind.type() != NbGlobal.class;
      if (replaced && !snapshot.rows(kind).isEmpty()) {
        throw new MigrationException(
            "Heddle already has rows of the kind "
                + kind
                + ", which OVN's would replace; delete them first");
      }
    }
  }

  /** This also catches Heddle's own databases, which would follow themselves. */
  private static void requireNorthd(OvnNetwork network) throws MigrationException {
    if (network.northbound().rows("NB_Global").stream()
        .allMatch(row -> row.entry("options", "max_tunid").isEmpty())) {
      throw new MigrationException(
          "ovn-northd has never run on this northbound database; use the addresses of the running OVN");
    }
  }

  private static void requireSameNetwork(OvnNetwork network, Snapshot snapshot)
      throws MigrationException {
    boolean imported = !snapshot.rows(LogicalSwitch.class).isEmpty();
    if (imported
        && snapshot.rows(NbGlobal.class).keySet().stream()
            .noneMatch(uuid -> network.northbound().row("NB_Global", uuid).isPresent())) {
      throw new MigrationException(
          "Heddle follows another network, with another row in NB_Global; finish or cancel that migration first");
    }
  }

  private static void requireNoCommonHost(OvnNetwork network, Snapshot snapshot)
      throws MigrationException {
    for (var chassis : network.chassis()) {
      var name = chassis.text("name");
      if (!snapshot.index(Chassis.class, "name", name).isEmpty()) {
        throw new MigrationException(
            "both OVN and Heddle have the chassis "
                + name
                + "; remove Heddle as its manager, and delete Heddle's row");
      }
    }
  }
}
