package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.AccessModel;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Guard;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the ends of guards that a commit takes all ports out of. A guard against access would hold
 * for such an end however open its former ports are.
 */
final class EmptiedEnds {
  private final AccessModel model;
  private final Map<String, Set<UUID>> earlier = new HashMap<>();

  private record PortsOf(String selector) implements Query<Set<UUID>> {
    @Override
    public Set<UUID> answer(Reads network) {
      try {
        return GuardText.party("", selector, Map.of(), network).parts(network).stream()
            .flatMap(part -> part.ports(network).stream())
            .map(PortEnd::uuid)
            .collect(Collectors.toUnmodifiableSet());
      } catch (GuardText.UnusableException reportedByTheGuard) {
        return Set.of();
      }
    }
  }

  /** Notes the ports before a commit. The model then keeps them up to date. */
  EmptiedEnds(AccessModel model, Snapshot before, List<Guard> guards) {
    this.model = model;
    guards.stream()
        .flatMap(EmptiedEnds::ends)
        .forEach(end -> earlier.put(end, model.ask(before, new PortsOf(end))));
  }

  private static Stream<String> ends(Guard guard) {
    return Stream.of(guard.getFrom(), guard.getTo())
        .filter(
            end ->
                !guard.getRule().equals("always-reaches")
                    && end.contains(":")
                    && !end.startsWith("outside:"));
  }

  /** The ends of an unchanged guard that keep none of their ports, with those that still exist. */
  Map<String, Party> of(Guard guard, Snapshot after) {
    var emptied = new HashMap<String, Party>();
    for (var end : ends(guard).toList()) {
      if (Collections.disjoint(earlier.get(end), model.ask(after, new PortsOf(end)))) {
        var former =
            earlier.get(end).stream()
                .filter(port -> after.get(LogicalSwitchPort.class, port).isPresent())
                .collect(Collectors.toUnmodifiableSet());
        if (!former.isEmpty()) {
          emptied.put(end, new Party.Listed(former));
        }
      }
    }
    return emptied;
  }
}
