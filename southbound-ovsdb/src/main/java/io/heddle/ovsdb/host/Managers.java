package io.heddle.ovsdb.host;

import io.heddle.model.net.AddressText;
import io.heddle.ovsdb.host.HostRows.ManagerRow;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.wire.Reconnection;
import io.heddle.ovsdb.wire.RowValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Configures the managers of a host's database: one per cluster member, in addition to those set by
 * other programs. A host that knows one member at first gets the others from it.
 */
public final class Managers {
  private Managers() {}

  /**
   * Edits by the member that owns the chassis. Managers that Heddle did not add stay unchanged, and
   * so do all managers while no member has published its address.
   *
   * @param self the member with this connection, which some manager already leads to
   */
  public static List<HostEdit> all(HostState host, MemberTargets members, String self) {
    var edits = new ArrayList<HostEdit>();
    if (host.root().isEmpty() || members.managers().isEmpty()) {
      return edits;
    }
    var root = host.root().get();
    var present = host.managersOf(root);
    members.managers().entrySet().stream()
        .filter(member -> !member.getKey().equals(self))
        .sorted(Map.Entry.comparingByKey())
        .filter(member -> !has(present, member.getValue()))
        .forEach(member -> edits.add(addition(root, member.getValue())));
    for (var manager : present) {
      if (!manager.externalIds().containsKey(HostConfiguration.MARK)) {
        continue;
      }
      if (members.managers().values().stream()
          .noneMatch(target -> same(target, manager.target()))) {
        edits.add(new HostEdit.RemoveManagerRow(root.uuid(), manager.uuid()));
      } else if (!right(manager)) {
        var marks = new HashMap<>(manager.externalIds());
        edits.add(new HostEdit.SetManagerRow(manager.uuid(), columns(manager.target(), marks)));
      }
    }
    return edits;
  }

  /** Edits by other members: they only add the manager of the owner if it is missing. */
  public static List<HostEdit> owner(HostState host, MemberTargets members, String owner) {
    var target = members.managers().getOrDefault(owner, "");
    return host.root()
        .filter(root -> !target.isEmpty() && !has(host.managersOf(root), target))
        .map(root -> List.of(addition(root, target)))
        .orElse(List.of());
  }

  private static boolean has(List<ManagerRow> managers, String target) {
    return managers.stream().anyMatch(manager -> same(manager.target(), target));
  }

  /** An IPv6 address has several spellings. */
  static boolean same(String target, String other) {
    return target.equals(other) || canonical(target).equals(canonical(other));
  }

  private static String canonical(String target) {
    int from = target.indexOf('[') + 1;
    int to = target.indexOf(']');
    return from == 0 || to < from
        ? target
        : AddressText.address(target.substring(from, to))
            .map(ip -> target.substring(0, from) + ip + target.substring(to))
            .orElse(target);
  }

  private static HostEdit addition(OpenVSwitch root, String target) {
    var columns = columns(target, Map.of(HostConfiguration.MARK, "manager"));
    return new HostEdit.AddManagerRow(root.uuid(), columns);
  }

  private static RowValues columns(String target, Map<String, String> marks) {
    return Reconnection.columns(target).with("external_ids", marks);
  }

  private static boolean right(ManagerRow manager) {
    return Reconnection.of(manager.target()).isIn(manager.maxBackoff(), manager.inactivityProbe());
  }
}
