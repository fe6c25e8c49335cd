package io.heddle.northbound.resource.rule;

import com.google.common.base.Splitter;
import com.google.protobuf.Message;
import io.heddle.model.schema.ExternalIds;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.LogicalSwitch;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps a file from changing the access to another owner's ports. That owner consents with the
 * field shared_with of a port, a group or a network.
 */
public final class Consent {
  /** The key of external_ids, with one owner on each line. */
  private static final String KEY = "heddle-shared-with";

  private Consent() {}

  public static List<String> sharedWith(Message row) {
    return Splitter.on('\n')
        .omitEmptyStrings()
        .splitToList(ExternalIds.of(row).getOrDefault(KEY, ""));
  }

  /** Sets the field shared_with of a resource's main row. */
  public static void write(
      List<String> wanted, BiConsumer<String, String> put, Consumer<String> remove, Draft draft) {
    var owners = Fields.nonEmpty("shared_with", wanted).stream().map(String::strip).toList();
    if (!owners.isEmpty()) {
      put.accept(KEY, String.join("\n", new TreeSet<>(owners)));
    } else if (!wanted.isEmpty() || draft.rights().exact()) {
      remove.accept(KEY);
    }
  }

  /** The owners whose rules for a target are checked already. */
  private record Checked(Set<String> owners) {}

  /** Checks a rule for this port, group or network when the change ends. */
  static void checkTarget(String name, Draft draft) {
    later(
        draft,
        () -> {
          var rows = draft.rows();
          if (!rows.cached(Checked.class, name, () -> new Checked(new HashSet<>()))
              .owners()
              .add(draft.rights().owner())) {
            return;
          }
          var sort = Party.read(rows, name).sort();
          if (sort == Mark.NETWORK) {
            check(sort, name, rows.named(LogicalSwitch.class, sort, name), draft);
            return;
          }
          var group = Groups.row(rows, name);
          group.ifPresent(row -> check(sort, name, row, draft));
          Party.ports(sort, name, rows).stream()
              .filter(port -> group.isEmpty() || !group.get().owner().equals(port.stored().owner()))
              .forEach(port -> checkPort(port, draft));
        });
  }

  /** Checks a floating IP or a service that leads to these ports. */
  public static void checkPorts(List<String> names, Draft draft) {
    later(
        draft,
        () ->
            names.stream()
                .flatMap(name -> Party.ports(Mark.PORT, name, draft.rows()).stream())
                .forEach(port -> checkPort(port, draft)));
  }

  /** Checks a change that concerns these uplinks or networks as a whole. */
  public static void checkSwitches(Mark sort, Supplier<Stream<String>> names, Draft draft) {
    later(
        draft,
        () ->
            names
                .get()
                .flatMap(name -> draft.rows().marked(LogicalSwitch.class, sort, name).stream())
                .forEach(row -> check(sort, row.id(sort), row, draft)));
  }

  /** Checks ports that join a group. A group without rules of its own changes nothing for them. */
  static void checkMembers(String group, List<String> names, Draft draft) {
    draft.later(
        Phase.CHECKS,
        () -> {
          if (!names.isEmpty() && !Party.acls(Mark.GROUP, group, draft.rows()).isEmpty()) {
            checkPorts(names, draft);
          }
        });
  }

  private static void later(Draft draft, Runnable check) {
    if (draft.changed() && !draft.rights().follows() && !draft.whole().change().getTakeOver()) {
      draft.later(Phase.CHECKS, check);
    }
  }

  private static void checkPort(Port port, Draft draft) {
    if (!isGivenByNetwork(port, draft.rights().owner(), draft.rows())) {
      check(Mark.PORT, port.name(), port.stored(), draft);
    }
  }

  /** A network's consent covers those of its ports that have the same owner. */
  static boolean isGivenByNetwork(Port port, String other, Rows rows) {
    var network = rows.first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, port.network());
    return network.owner().equals(port.stored().owner()) && isGiven(network, other);
  }

  static boolean isGiven(Stored<?> row, String other) {
    return row.owner().isEmpty()
        || row.owner().equals(other)
        || sharedWith(row.row()).contains(other);
  }

  /** One file may create the resources of several owners, as the output of "resources" does. */
  private static void check(Mark sort, String name, Stored<?> row, Draft draft) {
    var other = draft.rights().owner();
    if (!isGiven(row, other) && !draft.whole().creates(row.uuid())) {
      throw CommandFailure.refused(
          Reason.OWNED,
          "%s %s belongs to the owner \"%s\"; %s"
              .formatted(
                  sort,
                  name,
                  row.owner(),
                  other.isEmpty()
                      ? "change its access in that owner's file, or give --take-over"
                      : "that owner's file must give it \"shared_with: [%s]\"".formatted(other)));
    }
  }
}
