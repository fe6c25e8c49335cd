package io.heddle.model.observation;

import com.google.protobuf.Message;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NamedRow;
import io.heddle.v1.Nat;
import io.heddle.v1.ObservedConnection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the rows that a sample is about, in the newest snapshot. Any thread may use this class. */
public final class SampleNames {
  /** Rows with one address that are examined at most. Many tenants may use the same address. */
  private static final int CANDIDATES = 1_000;

  private final RowIndex index;
  private final Tenants tenants = new Tenants();
  private Snapshot snapshot;

  public SampleNames(Snapshot snapshot) {
    this.snapshot = snapshot;
    this.index = new RowIndex(snapshot);
  }

  /** Takes the next commit. */
  public synchronized void committed(Snapshot after, List<Change> changes) {
    snapshot = after;
    index.follow(changes);
    tenants.follow(changes);
  }

  synchronized long revision() {
    return snapshot.revision();
  }

  /** Whether a record of this many packets is of UDP without connection tracking. */
  synchronized boolean isUntracked(long packets) {
    return packets >= ObservationLimits.DATAGRAMS_ONE_IN
        && packets >= 2L * ObservationOptions.of(snapshot).oneIn();
  }

  /** Describes a sample, without counts and times. */
  synchronized ObservedConnection describe(SampledPacket sample) {
    var mark = sample.mark();
    var network = network(mark.datapath());
    var source = end(sample.source(), network, mark.inport());
    if (mark.cause() == Cause.NO_PORT) {
      source.setInterface(sample.ingress());
    }
    var destination = end(sample.destination(), network, mark.outport());
    if (!destination.hasRow()) {
      sample
          .destination()
          .flatMap(this::behind)
          .map(Address::toString)
          .ifPresent(destination::setTranslatedAddress);
    }
    boolean onward =
        mark.cause() == Cause.ALLOWED_TO_PORT
            && network
                .flatMap(in -> port(in, mark.outport(), Set.of("router", "switch")))
                .isPresent();
    var cause = onward ? Cause.ALLOWED_ONWARD : mark.cause();
    var connection =
        ObservedConnection.newBuilder()
            .setSource(source)
            .setDestination(destination)
            .setProtocol(sample.protocolName())
            .setPort(sample.port())
            .setVerdict(cause.verdict())
            .setCause(cause.text())
            .setReason(cause.reason(mark.row() != 0))
            .setHost(snapshot.row(Chassis.class, sample.chassis()).map(Row::name).orElse(""));
    network.map(RowNames::of).ifPresent(connection::setNetwork);
    only(index.find(new RowIndex.Decider(mark.row())).stream())
        .map(row -> withPolicies(row, network, mark))
        .map(RowNames::of)
        .or(() -> implied(cause, connection))
        .ifPresent(connection::setRow);
    var id = UUID.nameUUIDFromBytes(connection.build().toByteArray());
    return connection.setId(Long.toHexString(id.getMostSignificantBits())).build();
  }

  private Row withPolicies(Row row, Optional<Row> network, Mark mark) {
    return PolicyIsolation.of(row)
        .map(
            isolation -> {
              int key = isolation == PolicyIsolation.INGRESS ? mark.outport() : mark.inport();
              return isolation.named(
                  row,
                  network.flatMap(in -> SwitchPorts.withKey(in.uuid(), key, snapshot)),
                  snapshot);
            })
        .orElse(row);
  }

  /** The row behind a decision whose flow serves many rows. */
  private static Optional<NamedRow> implied(Cause cause, ObservedConnection.Builder connection) {
    var row =
        switch (cause) {
          case SECURITY_OF_SENDER -> connection.getSource().getRow();
          case SECURITY_OF_RECEIVER, NOT_RECEIVED, PORT_DOWN, NO_BACKEND, SERVICE_REFUSES ->
              connection.getDestination().getRow();
          case NO_ROUTE, NOT_ROUTABLE, ROUTER_PORT_DOWN -> connection.getNetwork();
          default -> NamedRow.getDefaultInstance();
        };
    return Optional.of(row).filter(found -> !found.getUuid().isEmpty());
  }

  private Optional<Address> behind(Address external) {
    return only(
        index.find(new RowIndex.Translated(external)).stream()
            .limit(CANDIDATES)
            .flatMap(rule -> AddressText.address(rule.as(Nat.class).getLogicalIp()).stream())
            .distinct());
  }

  private Optional<Row> network(int datapath) {
    return Stream.<Class<? extends Message>>of(LogicalSwitch.class, LogicalRouter.class)
        .flatMap(type -> snapshot.streamRows(type, "tunnel_key", Integer.toString(datapath)))
        .findFirst();
  }

  /** The VM's port with the key, or else the row with the address. */
  private ConnectionEnd.Builder end(Optional<Address> address, Optional<Row> network, int key) {
    var end = ConnectionEnd.newBuilder().setAddress(address.map(Address::toString).orElse(""));
    network
        .flatMap(in -> port(in, key, Set.of("")).or(() -> address.flatMap(ip -> holder(ip, in))))
        .ifPresent(
            row ->
                end.setRow(RowNames.of(row))
                    .setPod(row.value() instanceof LogicalSwitchPort port && RowNames.isPod(port)));
    return end;
  }

  private Optional<Row> port(Row network, int key, Set<String> types) {
    return SwitchPorts.withKey(network.uuid(), key, snapshot)
        .filter(row -> types.contains(row.as(LogicalSwitchPort.class).getType()));
  }

  /** The row with an address, in the network or else in one that is connected with it. */
  private Optional<Row> holder(Address address, Row network) {
    var candidates = index.find(address).stream().limit(CANDIDATES).toList();
    var here = network.uuid().toString();
    Predicate<String> connected = other -> tenants.connected(here, other, snapshot);
    return only(candidates.stream().filter(row -> networks(row).anyMatch(here::equals)))
        .or(() -> only(candidates.stream().filter(row -> networks(row).anyMatch(connected))));
  }

  /** The UUIDs of the switches and routers that have a port or a load balancer. */
  private Stream<String> networks(Row row) {
    if (row.value() instanceof LogicalSwitchPort port) {
      return Stream.of(port.getLogicalSwitch());
    } else if (row.value() instanceof LogicalRouterPort port) {
      return Stream.of(port.getLogicalRouter());
    }
    var uuid = row.uuid().toString();
    var groups = snapshot.index(LoadBalancerGroup.class, "load_balancer", uuid);
    return Stream.<Class<? extends Message>>of(LogicalSwitch.class, LogicalRouter.class)
        .flatMap(
            type ->
                Stream.concat(
                    Stream.of(snapshot.index(type, "load_balancer", uuid)),
                    groups.stream()
                        .map(group -> snapshot.index(type, "load_balancer_group", "" + group))))
        .flatMap(Set::stream)
        .map(UUID::toString);
  }

  /** Empty unless there is exactly one row: no name is better than a wrong one. */
  private static <T> Optional<T> only(Stream<T> rows) {
    var found = rows.limit(2).toList();
    return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
  }
}
