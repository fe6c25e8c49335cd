package io.heddle.analysis.trace;

import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.GatewayLink.Path;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LostGateway;
import java.util.HashSet;
import java.util.Set;

/**
 * Hosts that traces assume to have failed, by name. Other hosts notice, and use the next gateway.
 *
 * @param stopped their switches do not run
 * @param isolated their tunnels carry nothing
 * @param separated pairs of hosts of which only the tunnel between them carries nothing
 * @param unplugged their links to physical networks carry nothing
 * @param cut single links that carry nothing
 * @param unprepared they lack the ports by which they watch others, as before Heddle has configured
 *     them
 */
public record Failures(
    Set<String> stopped,
    Set<String> isolated,
    Set<Set<String>> separated,
    Set<String> unplugged,
    Set<Cut> cut,
    Set<String> unprepared) {
  /** The link of a host to one physical network or VLAN. */
  public record Cut(String host, Path path) {}

  public static final Failures NONE =
      new Failures(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of());

  public Failures {
    stopped = Set.copyOf(stopped);
    isolated = Set.copyOf(isolated);
    separated = Set.copyOf(separated);
    unplugged = Set.copyOf(unplugged);
    cut = Set.copyOf(cut);
    unprepared = Set.copyOf(unprepared);
  }

  /** Returns the gateways that others have replaced, according to the reports of hosts. */
  static Failures reported(Snapshot snapshot) {
    if (snapshot.rows(LostGateway.class).isEmpty()) {
      return NONE;
    }
    var replaced = new HashSet<String>();
    for (var uuid : GatewayChoice.all(snapshot)) {
      var port = snapshot.get(LogicalRouterPort.class, uuid).orElseThrow();
      var choice = GatewayChoice.of(uuid, port, snapshot);
      choice
          .active(snapshot)
          .flatMap(active -> snapshot.get(Chassis.class, active))
          .ifPresent(
              active ->
                  choice.candidates().stream()
                      .takeWhile(name -> !name.equals(active.getName()))
                      .forEach(replaced::add));
    }
    return new Failures(replaced, Set.of(), Set.of(), Set.of(), Set.of(), Set.of());
  }

  /** Whether a host answers another one by tunnel. */
  boolean answersByTunnel(String host, String other) {
    return !stopped.contains(host)
        && !isolated.contains(host)
        && !isolated.contains(other)
        && !separated.contains(Set.of(host, other));
  }

  /** Whether a gateway answers another one over their physical network. */
  boolean answersOverLink(String host, String other, Path path) {
    return !stopped.contains(host)
        && !isolated.contains(host)
        && !unplugged.contains(host)
        && !unplugged.contains(other)
        && !cut.contains(new Cut(host, path))
        && !cut.contains(new Cut(other, path));
  }
}
