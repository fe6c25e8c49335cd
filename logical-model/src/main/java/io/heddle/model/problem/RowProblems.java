package io.heddle.model.problem;

import io.heddle.model.allocation.AddressPlan;
import io.heddle.model.allocation.RequestedNumbers;
import io.heddle.model.allocation.SubnetPool;
import io.heddle.model.allocation.TagAllocation;
import io.heddle.model.allocation.UsedAddresses;
import io.heddle.model.gateway.WatchTimers;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.PortAddresses.Dynamic;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.FieldRules;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Change;
import io.heddle.model.state.InvalidRows;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Reports rows and values without effect: invalid ones, and features that Heddle does not support
 * yet. The class follows the commits and checks only changed rows. Not thread-safe.
 */
public final class RowProblems {
  /** Name of this source in {@link Problems}. */
  public static final String SOURCE = "rows";

  private static final String NO_CONFIG = ": the switch's other_config has no valid ";

  private static final String CORRECT = "; correct it";

  private final Set<RowIdentity> faulty = new LinkedHashSet<>();
  private final UnsupportedFeatures withoutEffect = new UnsupportedFeatures();

  /** Problems with invalid values, up to the limit per source. */
  private List<Problem> wrong = List.of();

  private boolean lenient;

  /**
   * Processes the changes up to a snapshot.
   *
   * @param changes all differences between the previous snapshot and this one, over any number of
   *     commits
   * @return the current problems, at most {@link Problems#PER_SOURCE}; empty if they cannot have
   *     changed. Invalid values come before unsupported features
   */
  public Optional<List<Problem>> follow(Snapshot after, Collection<Change> changes) {
    boolean idle = false;
    boolean faults = lenient != LenientRows.in(after);
    lenient = LenientRows.in(after);
    boolean all = changes.stream().anyMatch(one -> one.kind().type() == ClusterVersion.class);
    if (all) {
      faults |= checkAll(after);
    }
    for (var change : changes) {
      idle |= withoutEffect.follow(change);
      if (all && change.after().isPresent()) {
        continue;
      }
      faults |= check(after, new RowIdentity(change.kind(), change.uuid()));
      if (change.kind().equals(UsedAddresses.SWITCHES) && !samePlan(change)) {
        var key = new IndexKey(UsedAddresses.PORTS, "logical_switch", change.uuid().toString());
        for (var port : after.index(key)) {
          faults |= check(after, new RowIdentity(UsedAddresses.PORTS, port));
        }
      }
    }
    if (faults) {
      wrong = wrong(after);
    }
    return faults || idle ? Optional.of(list(after)) : Optional.empty();
  }

  /**
   * Returns unsupported features that appeared for the first time since the start, for the log: one
   * problem for all rows with the same feature.
   */
  public List<Problem> unlogged() {
    return withoutEffect.unlogged();
  }

  private static boolean samePlan(Change change) {
    return config(change.before()).equals(config(change.after()));
  }

  private static Optional<Map<String, String>> config(Optional<Row> row) {
    return row.map(r -> r.as(LogicalSwitch.class).getOtherConfigMap());
  }

  /** Checks all rows, because another format version may interpret them differently. */
  private boolean checkAll(Snapshot snapshot) {
    boolean faults = false;
    for (var kind : Schema.rows().kinds()) {
      for (var uuid : snapshot.rows(kind).keySet()) {
        faults |= check(snapshot, new RowIdentity(kind, uuid));
      }
    }
    return faults;
  }

  private boolean check(Snapshot snapshot, RowIdentity place) {
    boolean now =
        snapshot
            .row(place.kind(), place.uuid())
            .filter(r -> !of(snapshot, r).isEmpty())
            .isPresent();
    boolean changed = now ? faulty.add(place) : faulty.remove(place);
    return changed || now;
  }

  private List<Problem> wrong(Snapshot snapshot) {
    var problems = new ArrayList<Problem>();
    LenientRows.problem(snapshot).ifPresent(problems::add);
    for (var place : faulty) {
      snapshot.row(place.kind(), place.uuid()).ifPresent(r -> problems.addAll(of(snapshot, r)));
      if (problems.size() >= Problems.PER_SOURCE) {
        return problems.subList(0, Problems.PER_SOURCE);
      }
    }
    return problems;
  }

  private List<Problem> list(Snapshot snapshot) {
    var problems = new ArrayList<>(wrong);
    problems.addAll(withoutEffect.list(snapshot, Problems.PER_SOURCE - problems.size()));
    return problems;
  }

  /** Returns the problems of one row, without unsupported features. */
  List<Problem> of(Snapshot snapshot, Row row) {
    var found = new ArrayList<Problem>();

    snapshot
        .invalid
        .part(row.kind(), row.uuid())
        .ifPresent(part -> faults(part, snapshot.rules(), found));
    for (var column : row.kind().requestable()) {
      RequestedNumbers.fault(column, row.value())
          .ifPresent(
              why -> {
                var message =
                    RequestedNumbers.path(column) + ": " + why + "; request another number";
                found.add(problem(row, message, Impact.DEGRADED));
              });
    }
    found.addAll(BooleanOptions.problems(row));
    if (row.value() instanceof PortBinding binding) {
      zone(snapshot, row, binding).ifPresent(found::add);
    }
    if (row.kind().equals(UsedAddresses.SWITCHES)) {
      snapshot.addresses.plan(
          row, (key, why) -> found.add(ignored(row, "other_config[" + key + "]: " + why)));
      subnets(row, found);
    } else if (row.kind().equals(UsedAddresses.GLOBAL)) {
      WatchTimers.of(snapshot).faults().forEach(why -> found.add(ignored(row, why)));
      snapshot.addresses.macPrefix(
          Optional.of(row), (key, why) -> found.add(ignored(row, "options[" + key + "]: " + why)));
    } else if (row.kind().equals(UsedAddresses.PORTS)) {
      snapshot
          .valid()
          .row(row.kind(), row.uuid())
          .flatMap(port -> missing(snapshot, port.as(LogicalSwitchPort.class)))
          .ifPresent(why -> found.add(problem(row, "addresses: " + why)));
      var port = row.as(LogicalSwitchPort.class);
      if (TagAllocation.asks(port) && !port.hasTag()) {
        found.add(
            problem(
                row,
                "tag_request: all tags of "
                    + port.getParentName()
                    + " are taken; delete some of them"));
      }
    }
    return found;
  }

  /** Reports invalid subnet pools, and those without a free subnet for the switch. */
  private static void subnets(Row row, List<Problem> found) {
    var config = row.as(LogicalSwitch.class).getOtherConfigMap();
    var pools =
        SubnetPool.of(
            config, (key, why) -> found.add(ignored(row, "other_config[" + key + "]: " + why)));
    for (var pool : pools) {
      pool.lack(config)
          .ifPresent(why -> found.add(problem(row, why + "; delete a switch or use another pool")));
    }
  }

  /** Reports the problem for the logical port, which is the one that is affected. */
  private static Optional<Problem> zone(Snapshot snapshot, Row row, PortBinding binding) {
    if (binding.getCtZone() != 0) {
      return Optional.empty();
    }
    var chassis =
        snapshot
            .row(Chassis.class, UUID.fromString(binding.getChassis()))
            .map(Row::name)
            .orElseGet(binding::getChassis);
    var why =
        "all connection tracking zones of chassis %s are taken; move VMs to other chassis"
            .formatted(chassis);
    var port = new Violation(-1, binding.getLogicalPort(), "", why);
    return Optional.of(
        new Problem(
            "LogicalSwitchPort",
            port.row(),
            port.message(),
            Impact.FAILURE,
            Optional.of(row.uuid())));
  }

  private static void faults(InvalidRows.Part part, ReplayRules rules, List<Problem> found) {
    var row = part.whole();
    boolean partly = part.valid().isPresent();
    var more = (partly ? "" : ": the row has no effect") + CORRECT;
    for (var fault : FieldRules.faults(row.kind(), row.value(), rules)) {
      if (fault.isSpelling() || fault.kept()) {
        continue;
      }
      var path = fault.path().isEmpty() ? "" : fault.path() + ": ";
      var impact = partly ? Impact.DEGRADED : Impact.FAILURE;
      found.add(problem(row, path + fault.message() + more, impact));
    }
  }

  /** Returns the reason why a port lacks requested addresses. */
  private static Optional<String> missing(Snapshot snapshot, LogicalSwitchPort port) {
    if (!PortAddresses.namesDynamic(port)) {
      return Optional.empty();
    }
    var plan = snapshot.addresses.plan(UUID.fromString(port.getLogicalSwitch()));
    return PortAddresses.written(port).stream()
        .filter(Dynamic.class::isInstance)
        .findFirst()
        .map(Dynamic.class::cast)
        .flatMap(
            wanted ->
                plan.map(p -> missing(snapshot, port, p, wanted))
                    .orElseGet(() -> withoutPlan(wanted)));
  }

  /**
   * Handles switches that allocate no addresses: only a MAC address in the port's row has an
   * effect.
   */
  private static Optional<String> withoutPlan(Dynamic wanted) {
    var asked = new StringJoiner(" ", "\"", "\"");
    wanted.mac().ifPresent(mac -> asked.add(mac.toString()));
    asked.add("dynamic");
    wanted.ipv4().ifPresent(ip -> asked.add(ip.toString()));
    wanted.ipv6().ifPresent(ip -> asked.add(ip.toString()));
    if (wanted.mac().isEmpty()) {
      return Optional.of(
          asked + " gets no address" + NO_CONFIG + "subnet, ipv6_prefix or mac_only; set one");
    }
    return wanted.ipv4().isPresent() || wanted.ipv6().isPresent()
        ? Optional.of(
            asked + " gets only its MAC address" + NO_CONFIG + "subnet or ipv6_prefix; set one")
        : Optional.empty();
  }

  private static Optional<String> missing(
      Snapshot snapshot, LogicalSwitchPort port, AddressPlan plan, Dynamic wanted) {
    if (plan.subnet().isEmpty() && wanted.ipv4().isPresent()) {
      return Optional.of(wanted.ipv4().get() + " is not allocated" + NO_CONFIG + "subnet; set it");
    }
    if (plan.ipv6Prefix().isEmpty() && wanted.ipv6().isPresent()) {
      return Optional.of(
          wanted.ipv6().get() + " is not allocated" + NO_CONFIG + "ipv6_prefix; set it");
    }
    return plan.lacks(port)
        ? Optional.of(
            "not all addresses could be allocated for \"dynamic\""
                + taken(snapshot, port, wanted)
                + "; free or request others")
        : Optional.empty();
  }

  /** Returns the port that has an address which another port requests. */
  private static String taken(Snapshot snapshot, LogicalSwitchPort port, Dynamic wanted) {
    var logicalSwitch = UUID.fromString(port.getLogicalSwitch());
    return Stream.of(wanted.mac(), wanted.ipv4(), wanted.ipv6())
        .flatMap(Optional::stream)
        .flatMap(
            address ->
                snapshot.addresses.users(logicalSwitch, address).given().stream()
                    .flatMap(uuid -> snapshot.row(UsedAddresses.PORTS, uuid).stream())
                    .filter(user -> !user.name().equals(port.getName()))
                    .map(user -> ": " + address + " belongs to port " + user.name()))
        .findFirst()
        .orElse("");
  }

  /**
   * Returns the name of the row. ACLs have names, too, but these need not be unique, so the schema
   * does not treat them as row names.
   */
  private static String label(Row row) {
    return Optional.of(row.value())
        .filter(Acl.class::isInstance)
        .map(acl -> ((Acl) acl).getName())
        .filter(name -> !name.isEmpty())
        .orElseGet(row::name);
  }

  /** Creates a problem. Text from clients is shortened, as in violations. */
  static Problem problem(Row row, String message) {
    return problem(row, message, Impact.FAILURE);
  }

  /** Creates a problem with a value that is ignored. */
  private static Problem ignored(Row row, String message) {
    return problem(row, message + CORRECT, Impact.DEGRADED);
  }

  static Problem problem(Row row, String message, Impact impact) {
    var shortened = new Violation(-1, label(row), "", message);
    return new Problem(
        row.kind().name(), shortened.row(), shortened.message(), impact, Optional.of(row.uuid()));
  }
}
