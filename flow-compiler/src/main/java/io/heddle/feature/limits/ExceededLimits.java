package io.heddle.feature.limits;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.l2.Floods;
import io.heddle.feature.l2.Floods.ShareOf;
import io.heddle.feature.l2.Floods.Size;
import io.heddle.feature.l2.Floods.TooLargeAt;
import io.heddle.feature.limits.RouterPaths.TooLong;
import io.heddle.feature.limits.RouterPaths.TooLongAtRouter;
import io.heddle.feature.limits.RouterPaths.TooLongAtSwitch;
import io.heddle.feature.limits.RouterPaths.TooManyChecksAt;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.Routing.RouterName;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import java.util.UUID;

/**
 * Reports networks that exceed the limits of Open vSwitch ({@link
 * io.heddle.framework.pipeline.Bounds}) before packets are lost.
 */
public final class ExceededLimits implements Feature {
  private static final String TOO_LONG =
      "a packet from %s to here may pass %d routers and links, but is dropped after %d;"
          + " shorten the path";

  private static final String TOO_MANY_CHECKS =
      "a packet from %s to here may pass %d ports with gateway_mtu; newer Linux kernels drop it"
          + " after %d; set it on fewer ports";

  @Override
  public List<Relation<?, ?>> relations() {
    return RouterPaths.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(BoundPorts.CHASSIS_OF), ExceededLimits::reportFlood),
        Rule.forEach(Domain.keys(Segments.LINKS_OF), ExceededLimits::reportSegment),
        Rule.forEach(RouterPaths.FIRST_ROUTERS, ExceededLimits::reportPath));
  }

  private static void reportFlood(UUID logicalSwitch, Reads network, Emission.Sink out) {
    network
        .ask(new TooLargeAt(logicalSwitch))
        .ifPresent(size -> reportFlood(logicalSwitch, size, network, out));
  }

  private static void reportFlood(UUID logicalSwitch, Size size, Reads network, Emission.Sink out) {
    var share = network.ask(new ShareOf(logicalSwitch));
    var subject = size.switches() > 1 ? "has, together with the switches linked to it," : "has";
    if (size.chassis() > Floods.CHASSIS) {
      report(
          logicalSwitch,
          "%s ports on %d chassis; flooded frames reach only the first %d, by chassis_key; split the switch"
              .formatted(subject, size.chassis(), share.chassis().most()),
          network,
          out);
    }
    if (size.ports() > size.most()) {
      var chassis = network.ask(new ChassisName(size.fullest().orElseThrow()));
      report(
          logicalSwitch,
          "%s %d ports on %s; flooded frames reach only the first %d there, by tunnel_key; move VMs"
              .formatted(subject, size.ports(), chassis, share.ports().most()),
          network,
          out);
    }
  }

  private static void reportSegment(UUID logicalSwitch, Reads network, Emission.Sink out) {
    network
        .ask(new TooLargeAt(logicalSwitch))
        .filter(size -> size.switches() > Floods.SWITCHES)
        .ifPresent(
            size ->
                report(
                    logicalSwitch,
                    "is one of %d linked switches; with more than %d, flooded frames may be lost; connect them by routers"
                        .formatted(size.switches(), Floods.SWITCHES),
                    network,
                    out));
    network
        .ask(new TooLongAtSwitch(logicalSwitch))
        .ifPresent(way -> report(way, TOO_LONG, RouterPaths.STEPS, network, out));
  }

  private static void report(UUID logicalSwitch, String message, Reads network, Emission.Sink out) {
    var name = network.get(LogicalSwitch.class, logicalSwitch).orElseThrow().getName();
    out.problem(
        Impact.DEGRADED,
        "LogicalSwitch",
        name.isEmpty() ? logicalSwitch.toString() : name,
        message);
  }

  private static void reportPath(UUID router, Reads network, Emission.Sink out) {
    network
        .ask(new TooLongAtRouter(router))
        .ifPresent(way -> report(way, TOO_LONG, RouterPaths.STEPS, network, out));
    network
        .ask(new TooManyChecksAt(router))
        .ifPresent(way -> report(way, TOO_MANY_CHECKS, RouterPaths.CHECKS, network, out));
  }

  private static void report(
      TooLong way, String message, int most, Reads network, Emission.Sink out) {
    var isRouter = network.get(LogicalRouter.class, way.to()).isPresent();
    out.problem(
        isRouter ? "LogicalRouter" : "LogicalSwitchPort",
        step(way.to(), network),
        message.formatted(step(way.from(), network), way.steps(), most));
  }

  /** The name of a router, or of a port that is one end of a link. */
  private static String step(UUID uuid, Reads network) {
    return network.get(LogicalRouter.class, uuid).isPresent()
        ? network.ask(new RouterName(uuid))
        : network.ask(new PortOf(uuid)).orElseThrow().name();
  }
}
