package io.heddle.northbound.migration.follower;

import io.heddle.model.host.PortClaims;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.ovsdb.client.DatabaseRows.Changed;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.LinkedHashSet;
import java.util.Set;

/** A step that compares the ports whose binding or location has changed on either side. */
abstract class PortStep implements Step {
  final OvnNetwork network;
  private final Set<String> unchecked = new LinkedHashSet<>();

  PortStep(OvnNetwork network) {
    this.network = network;
  }

  abstract void compare(Round round, String port);

  final void mark(String port) {
    unchecked.add(port);
  }

  @Override
  public void southboundChanged(Changed change) {
    if (change.table().equals(OvnNetwork.PORT)) {
      change.sides().forEach(row -> mark(row.text("logical_port")));
    }
  }

  @Override
  public void heddleChanged(Snapshot after, Change change) {
    if (change.kind().type() == LogicalSwitchPort.class) {
      change.after().ifPresent(port -> mark(port.name()));
    }
    unchecked.addAll(PortClaims.moved(after, change));
  }

  @Override
  public final void hostsChanged(Snapshot snapshot) {
    network.southbound().rows(OvnNetwork.PORT).forEach(row -> mark(row.text("logical_port")));
    for (var claim : snapshot.rows(PortBinding.class).values()) {
      mark(claim.as(PortBinding.class).getLogicalPort());
    }
  }

  @Override
  public void compare(Round round) {
    unchecked.forEach(port -> compare(round, port));
  }

  @Override
  public final void done() {
    unchecked.clear();
  }
}
