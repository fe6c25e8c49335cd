package io.heddle.rule;

import io.heddle.engine.Reads;
import io.heddle.expression.Member;
import io.heddle.expression.Names;
import io.heddle.topology.PortGroups.Scope;
import io.heddle.topology.Topology.PortOf;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * The names in an expression about the frames of a scope's ports.
 *
 * @param chassis the only chassis where the frames are; empty for all
 */
public record SwitchNames(Scope scope, Optional<UUID> chassis, Reads network) implements Names {
  @Override
  public OptionalInt port(String name) {
    return network.index(LogicalSwitchPort.class, "name", name).stream()
        .flatMap(uuid -> network.ask(new PortOf(uuid)).stream())
        .filter(port -> scope.equals(new Scope.Switch(port.logicalSwitch())))
        .mapToInt(port -> port.key())
        .findFirst();
  }

  @Override
  public Optional<List<Member>> addressSet(String name) {
    return AddressSets.members(name, network);
  }

  @Override
  public boolean open(String addressSet) {
    return chassis.isEmpty() && AddressSets.large(addressSet, network);
  }

  @Override
  public Optional<List<String>> portGroup(String name) {
    return Optional.empty();
  }

  @Override
  public boolean resident(String port) {
    return RulePlaces.at(chassis, port, network);
  }
}
