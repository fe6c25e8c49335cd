package io.heddle.northbound.resource.rule;

import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/**
 * Keeps an owner from removing the ACLs of others together with a group or network whose ports
 * stay. Each check comes before the deletion, and judges the result of the whole change.
 */
public final class LostAcls {
  private LostAcls() {}

  /**
   * @param subject such as "network web"
   */
  public static void checkSwitch(Draft draft, String subject, String uuid) {
    check(draft, subject, "switches", "logical_switch", uuid);
  }

  public static void checkGroup(Draft draft, String subject, String uuid) {
    check(draft, subject, "port_groups", "port_groups", uuid);
  }

  private static void check(
      Draft draft, String subject, String aclField, String portField, String parent) {
    if (draft.rights().owner().isEmpty()) {
      return;
    }
    var rows = draft.rows();
    var acls =
        rows.where(Acl.class, aclField, parent).stream()
            .filter(acl -> isAtRisk(acl, draft))
            .toList();
    if (acls.isEmpty()) {
      return;
    }
    var before = draft.base().where(LogicalSwitchPort.class, portField, parent);
    draft.later(
        Phase.CHECKS,
        () -> {
          var ports =
              before.stream()
                  .flatMap(
                      port ->
                          rows
                              .snapshot()
                              .get(LogicalSwitchPort.class, UUID.fromString(port.uuid()))
                              .stream())
                  .toList();
          Dependents.refuse(
              "ports of " + subject + " stay, and would lose",
              acls.stream().filter(acl -> !covers(acl, ports, rows)).map(LostAcls::called),
              "give these another target, or remove them first");
        });
  }

  /** The rules of a port follow it, and each network has its own ACL for DHCP. */
  private static boolean isAtRisk(Stored<Acl> acl, Draft draft) {
    var rule = acl.id(Mark.RULE);
    return !acl.owner().equals(draft.rights().owner())
        && !Implied.has(acl.row())
        && (rule.isEmpty()
            ? acl.id(Mark.NETWORK).isEmpty()
            : acl.id(Mark.PORT).isEmpty() && !draft.whole().writes("rule " + rule));
  }

  /** Whether the ACL's remaining parents have all the ports. */
  private static boolean covers(Stored<Acl> old, List<LogicalSwitchPort> ports, Rows rows) {
    var acl =
        rows.snapshot()
            .get(Acl.class, UUID.fromString(old.uuid()))
            .orElse(Acl.getDefaultInstance());
    return ports.stream()
        .allMatch(
            port ->
                acl.getSwitchesList().contains(port.getLogicalSwitch())
                    || !Collections.disjoint(acl.getPortGroupsList(), port.getPortGroupsList()));
  }

  private static String called(Stored<Acl> acl) {
    var rule = acl.id(Mark.RULE);
    return rule.isEmpty() ? "the ACL " + acl.uuid() : "rule " + rule;
  }
}
