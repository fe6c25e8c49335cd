package io.heddle.ovsdb;

import io.heddle.model.host.Admission;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.WaitingHost;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.host.Observation;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.v1.AdmittedSubnet;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether the machine of one connection is a host of this store, or must wait for an
 * operator. A waiting machine gets no row, no edit and no flow. Runs on the host's executor.
 */
final class HostTrust {
  /** The kinds of row that can end the wait of a host. */
  static final Set<Class<?>> KINDS =
      Set.of(Chassis.class, Encap.class, AdmittedSubnet.class, LogicalSwitchPort.class);

  private final SessionContext context;
  private final Address peer;

  /** Whether the host has a certificate, or Heddle has connected to it. */
  private final boolean proven;

  /** The name under which the connection is admitted. It outlasts a deletion of the chassis. */
  private Optional<String> admitted = Optional.empty();

  HostTrust(SessionContext context, OvsdbConnection connection, boolean dialled) {
    this.context = context;
    this.peer = Address.ip(connection.peer().getAddress().getAddress());
    this.proven = dialled || connection.authenticated().isPresent();
  }

  /** Returns the problem of a host that must wait. */
  Optional<Problem> refusal(String name, OpenVSwitch root, Snapshot snapshot) {
    var host = new WaitingHost(name, peer.toString());
    var chassis = Observation.chassis(snapshot, name);
    var refusal =
        chassis.isPresent()
            ? ofKnown(host, chassis.get(), snapshot)
            : ofUnknown(host, root, snapshot);
    admitted = Optional.of(name).filter(_ -> refusal.isEmpty());
    return refusal;
  }

  private Optional<Problem> ofKnown(WaitingHost host, Row chassis, Snapshot snapshot) {
    if (Admission.isAddressOf(chassis, peer, snapshot) || isTrusted(snapshot)) {
      return Optional.empty();
    }
    return Optional.of(
        host.problem(
            Impact.DEGRADED,
            "it waits, because the chassis with its name is bound to %s; only if that host has moved"
                    .formatted(String.join(", ", Admission.addresses(chassis.as(Chassis.class))))
                + " here, run"));
  }

  private Optional<Problem> ofUnknown(WaitingHost host, OpenVSwitch root, Snapshot snapshot) {
    if (admitted.equals(Optional.of(host.name()))) {
      return Optional.empty();
    }
    // Kubernetes' nodes have such a port once the watcher has built the rows again.
    if (StoreMark.isForeign(root, context.cluster())
        && snapshot.index(LogicalSwitchPort.class, "host", host.name()).isEmpty()) {
      return Optional.of(
          host.problem(
              Impact.OUTAGE,
              "its flows come from another store, so Heddle leaves them alone; start Heddle with"
                  + " that data directory, or restore a backup. To replace its flows, run"));
    }
    return isTrusted(snapshot)
        ? Optional.empty()
        : Optional.of(
            host.problem(Impact.NOTICE, "it waits for admission; if it is one of your hosts, run"));
  }

  private boolean isTrusted(Snapshot snapshot) {
    return proven || context.settings().admission().admitsAll(peer, snapshot);
  }

  /** Returns the change that binds an admitted host to its address, unless certificates suffice. */
  Observation binding(String name, Snapshot snapshot) {
    boolean needed =
        FormatVersion.of(snapshot) >= FormatVersion.VERSION
            && !(context.settings().tls().isPresent() && context.settings().openFlowTls());
    var operations =
        Observation.chassis(snapshot, name)
            .filter(row -> needed && isUnbound(row, snapshot))
            .map(
                row ->
                    Edit.update(
                        row.uuid(),
                        Chassis.newBuilder().setSourceAddress(peer.toString()).build(),
                        "source_address"));
    return new Observation(List.of(), operations.stream().toList(), List.of());
  }

  private boolean isUnbound(Row chassis, Snapshot snapshot) {
    var row = chassis.as(Chassis.class);
    return row.getAdmittedAddressesCount() == 0
        && (row.getSourceAddress().isEmpty() || !Admission.isAddressOf(chassis, peer, snapshot));
  }
}
