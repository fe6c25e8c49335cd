package io.heddle.compiler;

import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The flows as they would be if some ports were bound, for traces. Nothing is committed, and the
 * compiled network stays as it is.
 *
 * @param places for example "vm1 is on hv2", one for each of these ports
 */
record AssumedHosts(Snapshot snapshot, TracedNetwork fabric, List<String> places) {
  /** Number of times that a trace is repeated with further ports: its ends, and back ends. */
  private static final int ROUNDS = 3;

  /** The name of the host in a network without hosts and gateways. */
  private static final String ANY_HOST = "any-host";

  /** The network as it is. */
  static AssumedHosts none(Network network) {
    var snapshot = network.snapshot();
    return new AssumedHosts(
        snapshot, TracedNetwork.of(snapshot, chassis -> network.plan(chassis).toList()), List.of());
  }

  /**
   * Binds ports until a trace needs no further ones.
   *
   * @param needed returns the unbound ports that the trace needs in a network
   */
  AssumedHosts completed(Network network, Function<AssumedHosts, List<LogicalSwitchPort>> needed) {
    var ports = new ArrayList<LogicalSwitchPort>();
    var assumed = this;
    for (int round = 0; round < ROUNDS && ports.addAll(needed.apply(assumed)); round++) {
      assumed = new Bindings(network.snapshot()).of(ports, network);
    }
    return assumed;
  }

  /** The facts that hosts would report. */
  private static final class Bindings {
    private final Snapshot snapshot;
    private final List<Operation> facts = new ArrayList<>();
    private final Set<List<Object>> taken = new HashSet<>();

    /** The hosts that Heddle manages, gateways first. */
    private final List<String> hosts;

    private final boolean withoutHosts;

    Bindings(Snapshot snapshot) {
      this.snapshot = snapshot;
      var gateways = gateways().toList();
      var real =
          snapshot.rows(Chassis.class).values().stream()
              .filter(row -> !RemoteChassis.is(row))
              .map(Row::name)
              .sorted(
                  Comparator.comparing((String name) -> !gateways.contains(name))
                      .thenComparing(Comparator.naturalOrder()))
              .toList();
      withoutHosts = real.isEmpty();
      hosts =
          withoutHosts ? List.of(gateways.stream().sorted().findFirst().orElse(ANY_HOST)) : real;
    }

    private Stream<String> gateways() {
      return GatewayChoice.all(snapshot).stream()
          .flatMap(
              uuid ->
                  snapshot.get(LogicalRouterPort.class, uuid).stream()
                      .map(port -> GatewayChoice.of(uuid, port, snapshot)))
          .flatMap(choice -> choice.candidates().stream());
    }

    AssumedHosts of(List<LogicalSwitchPort> ports, Network network) {
      if (withoutHosts) {
        var host = hosts.get(0);
        facts.add(
            Edit.put(Chassis.newBuilder().setName(host).setDatapathId("f".repeat(16)).build()));
        facts.add(
            Edit.put(
                Encap.newBuilder().setChassis(host).setType("geneve").setIp("192.0.2.1").build()));
      }
      var places = new ArrayList<String>();
      for (var port : ports.stream().distinct().toList()) {
        var requested = PortClaims.requested(port).chassis().stream().filter(hosts::contains);
        var host = requested.findFirst().or(() -> neighbour(port)).orElse(hosts.get(0));
        bind(port.getName(), host);
        places.add(port.getName() + " is on " + host);
        // A host connects itself with a physical network only once it needs that.
        uplinks()
            .filter(ln -> withoutHosts || ln.getLogicalSwitch().equals(port.getLogicalSwitch()))
            .forEach(ln -> bind(ln.getName(), host));
      }
      var result = StateMachine.preview(snapshot, Edit.observation(facts));
      var after = result.snapshot().valid();
      var changes = snapshot.validChanges(result.snapshot(), result.changes());
      return new AssumedHosts(
          after, TracedNetwork.of(after, network.tryOut(after, changes)::plan), places);
    }

    /** A host that has the port's switch already. */
    private Optional<String> neighbour(LogicalSwitchPort port) {
      return snapshot
          .index(LogicalSwitchPort.class, "logical_switch", port.getLogicalSwitch())
          .stream()
          .filter(any -> !ProviderPort.is(port))
          .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).stream())
          .flatMap(other -> bindings("logical_port", other.getName()))
          .flatMap(
              bound -> snapshot.row(Chassis.class, UUID.fromString(bound.getChassis())).stream())
          .map(Row::name)
          .filter(hosts::contains)
          .min(Comparator.naturalOrder());
    }

    private Stream<LogicalSwitchPort> uplinks() {
      return snapshot.values(LogicalSwitchPort.class, "type", ProviderPort.LOCALNET);
    }

    private Stream<PortBinding> bindings(String column, String value) {
      return snapshot.values(PortBinding.class, column, value);
    }

    private void bind(String port, String host) {
      var present =
          snapshot.index(Chassis.class, "name", host).stream()
              .flatMap(chassis -> bindings("chassis", chassis.toString()))
              .toList();
      if (present.stream().anyMatch(one -> one.getLogicalPort().equals(port))
          || !taken.add(List.of(host, port))) {
        return;
      }
      var used = present.stream().map(PortBinding::getOfport).collect(Collectors.toSet());
      int ofport =
          IntStream.iterate(1, number -> number + 1)
              .filter(number -> !used.contains(number) && taken.add(List.of(host, number)))
              .findFirst()
              .orElseThrow();
      facts.add(
          Edit.put(
              PortBinding.newBuilder()
                  .setLogicalPort(port)
                  .setChassis(host)
                  .setInterface("assumed-" + ofport)
                  .setOfport(ofport)
                  .build()));
    }
  }
}
