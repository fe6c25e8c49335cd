package io.heddle.framework.topology;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Routing.RouterPortNamed;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.schema.Row;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The chassis that has a port. */
public final class Residence {
  /** Prefix of the name that OVN gives to the part of a router's port that is on its gateway. */
  private static final String ON_GATEWAY = "cr-";

  private Residence() {}

  /**
   * The chassis that has a port: a VM's, one of a router with {@code options:chassis}, a machine's
   * that the chassis serves, or, for "cr-PORT", the gateway of a router's port. Empty if none has
   * it.
   */
  public record ChassisWith(String port) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      var found = network.index(LogicalSwitchPort.class, "name", port).stream().findFirst();
      if (found.isPresent()) {
        return ofSwitch(found.get(), network);
      }
      return ofRouter(port, network)
          .or(() -> choice(port, network).flatMap(choice -> choice.active(network)));
    }

    private static Optional<UUID> ofSwitch(UUID uuid, Reads network) {
      var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
      return switch (network.ask(new PortOf(uuid)).orElseThrow().behind()) {
        case ROUTER -> ofRouter(row.getOptionsOrDefault("router-port", ""), network);
        case MACHINE -> ServedMachines.chassis(row, network);
        case VM, VIRTUAL ->
            PortClaims.of(row, network)
                .holder()
                .map(claim -> UUID.fromString(claim.as(PortBinding.class).getChassis()));
        case SWITCH, LOCAL, NETWORK -> Optional.empty();
      };
    }

    private static Optional<UUID> ofRouter(String port, Reads network) {
      return network
          .ask(new RouterPortNamed(port))
          .flatMap(uuid -> network.get(LogicalRouterPort.class, uuid))
          .map(row -> UUID.fromString(row.getLogicalRouter()))
          .flatMap(router -> GatewayChoice.ofRouter(router, network))
          .flatMap(name -> network.index(Chassis.class, "name", name).stream().findFirst());
    }
  }

  /** The router's port that "cr-PORT" stands for; empty for other names. */
  public record OnGateway(String port) implements Query.Inline<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      return port.startsWith(ON_GATEWAY)
              && network.index(LogicalSwitchPort.class, "name", port).isEmpty()
          ? network.ask(new RouterPortNamed(port.substring(ON_GATEWAY.length())))
          : Optional.empty();
    }
  }

  /** All gateways of "cr-PORT", whichever is active; none for other names. */
  public record GatewaysFor(String port) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      return choice(port, network).stream()
          .flatMap(choice -> choice.candidates().stream())
          .flatMap(name -> network.index(Chassis.class, "name", name).stream())
          .sorted()
          .toList();
    }
  }

  private static Optional<GatewayChoice> choice(String port, Reads network) {
    return network
        .ask(new OnGateway(port))
        .map(
            uuid -> {
              var row = network.get(LogicalRouterPort.class, uuid).orElseThrow();
              return GatewayChoice.of(uuid, row, network);
            })
        .filter(GatewayChoice::isOfPort);
  }

  /**
   * The chassis of the VM that has a port, or has the address that VMs share. Empty if the VM can
   * neither send nor receive. A shared address works even if its port is disabled, as Octavia's is.
   */
  public record HostOf(UUID port) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      var own = network.ask(new PortOf(port)).orElseThrow();
      var vm =
          own.behind() != Behind.VIRTUAL
              ? Optional.of(port)
              : network
                  .get(LogicalSwitchPort.class, port)
                  .flatMap(row -> VirtualPort.holder(row, network))
                  .map(Row::uuid);
      return vm.flatMap(uuid -> network.ask(new WhereaboutsOf(uuid)).placed())
          .map(placed -> placed.binding().chassis());
    }
  }

  /** Whether {@link ChassisWith} knows the name. */
  public record Exists(String port) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.index(LogicalSwitchPort.class, "name", port).isEmpty()
          || network.ask(new RouterPortNamed(port)).isPresent()
          || (port.startsWith(ON_GATEWAY)
              && network.ask(new RouterPortNamed(port.substring(ON_GATEWAY.length()))).isPresent());
    }
  }
}
