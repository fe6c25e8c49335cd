package io.heddle.analysis.reach.network;

import com.google.common.collect.Lists;
import io.heddle.analysis.reach.network.AclRules.Identity;
import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.acl.Filters;
import io.heddle.framework.pipeline.UntrackedGroups;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Qos;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** What the ACLs of a switch do with packets from one port to another, and with their replies. */
public final class Crossing {

  private final UUID logicalSwitch;
  private final SwitchModel model;
  private final Reads network;
  private final PacketSpace space;

  public Crossing(UUID logicalSwitch, Reads network) {
    this.logicalSwitch = logicalSwitch;
    this.model = network.ask(new SwitchModel.Of(logicalSwitch));
    this.network = network;
    this.space = Packets.space(network);
  }

  /** The conditions for frames that enter by a port, before services. */
  List<Condition> entering(PortClass port) {
    var conditions =
        new ArrayList<>(List.of(filter(port, RuleSet.ENTERING, Identity.ANY, Direction.REQUEST)));
    var all = Estimate.exactly(space.all());

    model
        .faultyLimit()
        .ifPresent(
            qos ->
                conditions.add(
                    Condition.of(
                        all.doubted(),
                        Cause.row(Qos.class, qos),
                        "",
                        "has a match that is not valid",
                        network)));
    return conditions;
  }

  /** The condition for the same frames after services. */
  public Condition balanced(PortClass port) {
    return filter(port, RuleSet.BALANCED, Identity.ANY, Direction.REQUEST);
  }

  /**
   * The condition for frames that leave by a port. In a switch with a physical network, frames for
   * another host enter it there again.
   */
  public Condition leaving(PortClass from, PortClass to) {
    var result = valid(filter(to, RuleSet.LEAVING, from.identity(), Direction.REQUEST), to);
    for (var uplink : between(from, to)) {
      var again =
          rules(uplink, Direction.REQUEST)
              .and(passing(to, RuleSet.LEAVING, uplink.identity(), Direction.REQUEST));
      var sure = result.passing().sure().and(again.sure());
      if (model.balances() || namesPorts()) {
        sure =
            sure.and(passing(uplink, RuleSet.LEAVING, from.identity(), Direction.REQUEST).sure());
      }
      var both = new Estimate(sure, result.passing().possible().or(again.possible()));
      var row = Cause.row(LogicalSwitchPort.class, uplink.port(network));
      result =
          result.replaced(
              both,
              Condition.of(
                  both,
                  row,
                  "drops it",
                  "carries it between hosts, where other ACLs apply",
                  network));
    }
    return result;
  }

  /** A port that tracks connections drops the ICMP messages that belong to none. */
  private Condition valid(Condition rules, PortClass to) {
    var common = network.ask(new SwitchRules.Of(logicalSwitch));
    if (to.type() != PortClass.Type.VM || !common.stateful()) {
      return rules;
    }
    if (maySkipTracking(to)) {
      return doubtingInvalid(rules);
    }
    if (!network.ask(new Filters.DropsInvalid())) {
      return doubtingInvalid(rules);
    }
    if (common.stateless() || model.tracksAll()) {
      return rules;
    }
    var valid = rules.passing().and(Packets.of(network).icmpAnswers.not());
    return rules.replaced(
        valid, Condition.of(valid, row(), "knows no connection for it", "", network));
  }

  /** No stateful ACL accepts these messages, so one with a lower priority may drop them. */
  private Condition doubtingInvalid(Condition rules) {
    var passing = rules.passing();
    var valid =
        new Estimate(passing.sure().and(Packets.of(network).icmpAnswers.not()), passing.possible());
    return rules.replaced(
        valid, Condition.of(valid, row(), "", "knows no connection for it", network));
  }

  /** Whether the ACLs may treat a frame in another way at a localnet port than at its receiver. */
  private boolean namesPorts() {
    return network.ask(new SwitchRules.Of(logicalSwitch)).namesPorts();
  }

  /** The localnet ports that frames pass if the two ports are on different hosts. */
  List<PortClass> between(PortClass from, PortClass to) {
    return from.type() == PortClass.Type.UPLINK || to.type() == PortClass.Type.UPLINK
        ? List.of()
        : model.uplinks();
  }

  /** The packets that enter by a port without connection tracking, and so reach no service. */
  public Estimate untracked(PortClass port, Direction direction) {
    return stateless(port, RuleSet.ENTERING, Identity.ANY, direction)
        .or(stateless(port, RuleSet.BALANCED, Identity.ANY, direction));
  }

  /** Whether a stateless ACL may keep a reply to a port from being translated back. */
  boolean maySkipReplies(PortClass port) {
    var rules = network.ask(new SwitchRules.Of(logicalSwitch));
    return rules.stateless()
        && (rules.namesSenders()
            || !stateless(port, RuleSet.LEAVING, Identity.ANY, Direction.REPLY)
                .possible()
                .isEmpty());
  }

  /**
   * The condition for replies from the server's port to the client's. A port that has tracked the
   * request lets its reply pass, and so does the next port if it tracks nothing.
   */
  Condition replies(PortClass client, PortClass server) {
    var reply = Direction.REPLY;
    var entering = rules(server, reply);
    var leaving = filter(client, RuleSet.LEAVING, server.identity(), reply);
    var known = Estimate.exactly(space.none());
    var first = entering;
    if (tracks(server)) {
      var request = stateless(server, RuleSet.LEAVING, client.identity(), Direction.REQUEST);
      var untracked = untracked(server, reply);
      known = request.or(untracked).not();
      first = tracked(request, untracked, entering);
    }
    if (maySkipTracking(server)) {
      known = known.doubted();
      first = first.doubting(entering.sure().not());
    }
    var last =
        tracks(client)
            ? tracked(
                untracked(client, Direction.REQUEST),
                stateless(client, RuleSet.LEAVING, server.identity(), reply),
                leaving.passing())
            : exempt(known, client).or(leaving.passing());
    if (maySkipTracking(client)) {
      last = last.doubting(leaving.passing().sure().not());
    }
    for (var uplink : between(client, server)) {
      var again =
          tracks(client) && !maySkipTracking(client)
              ? stateless(client, RuleSet.LEAVING, uplink.identity(), reply).not()
              : passing(client, RuleSet.LEAVING, uplink.identity(), reply);
      again = again.and(known.or(passing(uplink, RuleSet.LEAVING, server.identity(), reply)));
      last =
          new Estimate(last.sure().and(rules(uplink, reply).sure()).and(again.sure()), space.all());
    }
    // Between two VMs, or from a router to itself, a localnet port sees both directions or none.
    boolean symmetric =
        client.type() == server.type()
            && (client.type() == PortClass.Type.VM
                || (client.type() == PortClass.Type.LINK && client.equals(server)))
            && !network.ask(new SwitchRules.Of(logicalSwitch)).stateless();
    boolean unclear = model.zonedLinks() || (model.balancesAgain() && !symmetric);
    var passing = unclear ? Estimate.atMost(space.all()) : first.and(last);
    var parts =
        List.of(
            filter(server, RuleSet.ENTERING, Identity.ANY, reply),
            filter(server, RuleSet.BALANCED, Identity.ANY, reply),
            leaving);
    var dropping = first;
    return new Condition(
        passing,
        packet -> {
          var role = Cause.role(passing, packet, Role.CARRIES);
          var candidates = packet.overlaps(dropping.possible()) ? Lists.reverse(parts) : parts;
          return candidates.stream()
              .map(part -> part.cause().apply(packet))
              .filter(cause -> role != Role.CARRIES && cause.role() == role)
              .findFirst()
              .orElseGet(
                  () ->
                      Cause.of(
                          role,
                          row(),
                          role == Role.CARRIES
                              ? "passes the reply"
                              : "may not know the connection of the reply",
                          network));
        });
  }

  /**
   * The replies that leave by an untracked port without its ACLs. A gateway knows only those of the
   * VMs on its own host.
   *
   * @param known the replies that the server's port has recognised
   */
  private Estimate exempt(Estimate known, PortClass exit) {
    if (!network.ask(new SwitchRules.Of(logicalSwitch)).stateful()) {
      return Estimate.exactly(space.none());
    }
    return exit.type() == PortClass.Type.LINK && network.ask(new HasGateway(exit.port(network)))
        ? known.doubted()
        : known;
  }

  private record HasGateway(UUID switchPort) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network
          .ask(new RouterPortBehind(switchPort))
          .map(
              port ->
                  GatewayChoice.of(
                      port.uuid(),
                      network.get(LogicalRouterPort.class, port.uuid()).orElseThrow(),
                      network))
          .filter(choice -> choice.isOfPort() || choice.origin() == GatewayChoice.Origin.ROUTER)
          .isPresent();
    }
  }

  /**
   * The replies that pass a port with connection tracking.
   *
   * @param request the requests that are not tracked there
   * @param reply the replies that are not
   * @param rules the replies that the ACLs accept
   */
  private Estimate tracked(Estimate request, Estimate reply, Estimate rules) {
    return new Estimate(
        request.or(reply).not().sure().or(reply.and(rules).sure()),
        reply.not().or(rules).possible());
  }

  private boolean maySkipTracking(PortClass port) {
    return UntrackedGroups.cover(port.identity().groups(), network);
  }

  private boolean tracks(PortClass port) {
    return switch (port.type()) {
      case VM, BRIDGE ->
          model.balances() || network.ask(new SwitchRules.Of(logicalSwitch)).stateful();
      case UPLINK -> model.balances();
      default -> false;
    };
  }

  private Estimate stateless(PortClass port, RuleSet set, Identity sender, Direction direction) {
    return model.tracksAll() || !network.ask(new SwitchRules.Of(logicalSwitch)).stateless()
        ? Estimate.exactly(space.none())
        : network.ask(new AclFilter.Stateless(AclFilter.at(port, set, sender, direction, network)));
  }

  /** The frames that both sets of ACLs for entering frames accept. */
  Estimate rules(PortClass port, Direction direction) {
    return passing(port, RuleSet.ENTERING, Identity.ANY, direction)
        .and(passing(port, RuleSet.BALANCED, Identity.ANY, direction));
  }

  private Estimate passing(PortClass port, RuleSet set, Identity sender, Direction direction) {
    return filter(port, set, sender, direction).passing();
  }

  Condition filter(PortClass port, RuleSet set, Identity sender, Direction direction) {
    return AclFilter.at(port, set, sender, direction, network).condition(logicalSwitch, network);
  }

  private RowIdentity row() {
    return Cause.row(LogicalSwitch.class, logicalSwitch);
  }
}
