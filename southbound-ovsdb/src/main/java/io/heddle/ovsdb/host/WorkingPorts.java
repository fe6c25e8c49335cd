package io.heddle.ovsdb.host;

import io.heddle.model.PortClaims;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sets {@code external_ids:ovn-installed} on the host's working interfaces, as OVN does. Programs
 * that attach VMs and containers wait for it. An interface works if it is bound to a port that is
 * up.
 */
final class WorkingPorts {
  static final String MARK = "ovn-installed";
  private static final String WORKS = "true";

  private WorkingPorts() {}

  /** Returns the edits that add a missing mark to an interface, or remove an outdated one. */
  static List<HostEdit> edits(Row chassis, Interface one, Snapshot snapshot) {
    return edit(one, works(chassis, one, snapshot)).toList();
  }

  private static Stream<HostEdit> edit(Interface one, boolean works) {
    var mark = Optional.of(WORKS).filter(w -> works);
    return Optional.ofNullable(one.externalIds().get(MARK)).equals(mark)
        ? Stream.empty()
        : Stream.of(new HostEdit.MarkInterface(one.uuid(), MARK, mark));
  }

  private static boolean works(Row chassis, Interface one, Snapshot snapshot) {
    var port = one.logicalPort();
    return !port.isEmpty()
        && snapshot.index(LogicalSwitchPort.class, "name", port).stream()
            .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).stream())
            .filter(LogicalSwitchPort::getUp)
            .flatMap(row -> PortClaims.of(row, snapshot).holder().stream())
            .map(row -> row.as(PortBinding.class))
            .filter(binding -> binding.getChassis().equals(chassis.uuid().toString()))
            .anyMatch(binding -> binding.getInterface().equals(one.name()));
  }
}
