package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.network.DnsNames;
import io.heddle.northbound.resource.network.Peerings;
import io.heddle.northbound.resource.network.UplinkBarrier;
import io.heddle.northbound.resource.port.PortRows;
import io.heddle.northbound.resource.rule.DefaultDeny;
import io.heddle.northbound.resource.rule.Groups;
import io.heddle.northbound.resource.rule.NameAcls;
import io.heddle.northbound.resource.rule.Rules;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.stored.VirtualIp;
import io.heddle.northbound.resource.topology.ReleasedAddresses;
import io.heddle.v1.Acl;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps the rows up to date that follow from several resources, and that no request names. They are
 * computed from stored rows at the end of a change, so {@link ResourceUpgrade} gives the resources
 * of an earlier release the same ones.
 */
final class ImpliedRows {
  private final Draft draft;
  private final Rows rows;
  private final Set<String> rules = new TreeSet<>();
  private final Set<DefaultDeny> targets = new LinkedHashSet<>();

  /** The ports, groups and networks whose further addresses may have changed. */
  private final Set<String> names = new TreeSet<>();

  private final Set<String> networks = new TreeSet<>();

  /** The networks whose {@link PortRows} may have changed. */
  private final Set<String> portsOf = new TreeSet<>();

  ImpliedRows(Draft draft) {
    this.draft = draft;
    this.rows = draft.rows();
  }

  /** Whether implied rows may depend on a row. */
  static boolean dependOn(Message row) {
    return switch (row) {
      case Acl acl -> Implied.has(acl) || !Mark.RULE.in(acl).isEmpty();
      case Nat nat -> !Mark.PORT.in(nat).isEmpty();
      case LogicalSwitchPort port -> port.containsExternalIds(Mark.PORT.key());
      case LogicalRouterPort port -> !Mark.ROUTER.in(port).isEmpty();
      case LoadBalancer service -> service.containsExternalIds(Mark.SERVICE.key());
      default -> false;
    };
  }

  /** The networks whose {@link UplinkBarrier} a change may concern. */
  static Stream<String> networks(Change change, Rows rows) {
    return sides(change)
        .flatMap(
            row ->
                switch (row) {
                  case LogicalRouterPort port when !Mark.UPLINK.in(port).isEmpty() ->
                      rows
                          .marked(LogicalRouterPort.class, Mark.ROUTER, Mark.ROUTER.in(port))
                          .stream()
                          .map(one -> one.id(Mark.NETWORK));
                  case LogicalRouterPort port -> Stream.of(Mark.NETWORK.in(port));
                  case Acl acl when UplinkBarrier.is(acl) -> Stream.of(Mark.NETWORK.in(acl));
                  default -> Stream.<String>empty();
                })
        .filter(name -> !name.isEmpty());
  }

  private static Stream<Message> sides(Change change) {
    return Stream.of(change.before(), change.after()).flatMap(Optional::stream).map(Row::value);
  }

  /** Checks the implied rows of a rule, even if the change leaves its own ACLs as they are. */
  void addRule(String name) {
    rules.add(name);
  }

  void addTarget(Acl acl) {
    if (DefaultDeny.is(acl)) {
      targets.add(DefaultDeny.of(acl));
    }
  }

  void addNetwork(String name) {
    networks.add(name);
    addPorts(name);
  }

  void addPorts(String network) {
    portsOf.add(network);
  }

  void write(List<Change> changes) {
    if (!Implied.areWritten(rows)) {
      return;
    }
    changes.forEach(this::add);
    for (var name : names) {
      Rules.about(name, rows).forEach(rules::add);
    }
    var addresses = new NameAcls(draft);
    for (var rule : rules) {
      Rules.ownAcls(rule, rows).forEach(acl -> targets.add(DefaultDeny.of(acl.row())));
      later(() -> addresses.write(rule));
    }
    targets.forEach(target -> later(() -> target.write(draft)));
    later(addresses::deleteUnusedSets);
    portsOf.forEach(network -> later(() -> PortRows.write(network, draft)));
    if (!networks.isEmpty()) {
      networks.forEach(network -> later(() -> UplinkBarrier.write(network, draft)));
      new Peerings(draft).write(networks);
      draft.later(Phase.NAMES, () -> DnsNames.publish(networks, draft));
    }
    later(() -> ReleasedAddresses.record(changes, draft));
  }

  private void later(Runnable step) {
    draft.later(Phase.IMPLIED, step);
  }

  private void add(Change change) {
    for (var row : sides(change).toList()) {
      switch (row) {
        case Acl acl when !Mark.RULE.in(acl).isEmpty() -> {
          rules.add(Mark.RULE.in(acl));
          if (!Implied.has(acl)) {
            targets.add(DefaultDeny.of(acl));
          }
        }
        case Acl acl when DefaultDeny.is(acl) -> targets.add(DefaultDeny.of(acl));
        case Nat nat when !Mark.PORT.in(nat).isEmpty() -> {
          names.addAll(List.of(Mark.PORT.in(nat), Mark.NETWORK.in(nat)));
          for (var port : VirtualIp.ports(Mark.PORT.in(nat), rows)) {
            names.add(port.name());
            addGroups(port.stored().row());
          }
        }
        case LogicalSwitchPort port when !Mark.PORT.in(port).isEmpty() -> {
          addGroups(port);
          if (PortRows.dependOn(new Port(new Stored<>("", port)), rows)) {
            addPorts(Mark.NETWORK.in(port));
          }
          // A change may add thousands of ports, and only a lost one can have rules already.
          Rules.about(Mark.PORT.in(port), change.before().isEmpty() ? rows.unrecorded() : rows)
              .forEach(rules::add);
        }
        default -> {}
      }
    }
  }

  private void addGroups(LogicalSwitchPort port) {
    Groups.of(port, rows).forEach(names::add);
  }
}
