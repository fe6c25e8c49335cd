package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the ports that a trace needs, but for which no host has an interface. */
public final class UnboundPorts {
  private static final Set<String> TYPES = Set.of("", ProviderPort.LOCALNET);

  private final Snapshot snapshot;

  public UnboundPorts(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /** The port with this name, or the VM of that container. */
  public List<LogicalSwitchPort> named(String name) {
    return unbound(port(name));
  }

  /** Those at the ends of a question. */
  public List<LogicalSwitchPort> ends(Question question) {
    try {
      var names = new Names(snapshot);
      var from =
          names.outside(question.from()).isPresent()
              ? Optional.<PortEnd>empty()
              : Optional.of(names.sender(question.from()));
      var to = names.destination(question, from).port();
      return unbound(Stream.concat(from.stream(), to.stream()).map(PortEnd::port));
    } catch (Obstacle unknown) {
      return List.of();
    }
  }

  /** The ports that a lost packet is for, in the switch where it ended. */
  public List<LogicalSwitchPort> receivers(Trace trace) {
    var places = new Places(snapshot);
    var last =
        trace
            .lookups()
            .map(step -> step.registers())
            .reduce((earlier, later) -> later)
            .filter(any -> !trace.delivered());
    var mac = trace.hops().get(0).packet().get(Field.ETH_DST).orElseThrow().low();
    return unbound(
        last.flatMap(places::datapath).stream()
            .flatMap(
                in -> snapshot.values(LogicalSwitchPort.class, "logical_switch", "" + in.uuid()))
            .filter(port -> port.getType().isEmpty() && isFor(port, last.get(), mac)));
  }

  private boolean isFor(LogicalSwitchPort port, Map<Field, Bits> registers, long mac) {
    return registers.getOrDefault(Field.OUTPORT, Bits.ZERO).low() == port.getTunnelKey()
        || PortEnd.addresses(port).anyMatch(known -> known.mac() == mac)
        || PortEnd.of(snapshot, port).held().stream()
            .map(PortEnd.Held::ip)
            .anyMatch(ip -> Bits.of(ip).equals(registers.get(Family.of(ip).nexthop())));
  }

  private Stream<LogicalSwitchPort> port(String name) {
    return snapshot.values(LogicalSwitchPort.class, "name", name);
  }

  private List<LogicalSwitchPort> unbound(Stream<LogicalSwitchPort> ports) {
    return ports
        .flatMap(port -> port(PortClaims.carrier(port)))
        .filter(port -> TYPES.contains(port.getType()) && (!port.hasEnabled() || port.getEnabled()))
        .filter(port -> snapshot.index(PortBinding.class, "logical_port", port.getName()).isEmpty())
        .distinct()
        .toList();
  }
}
