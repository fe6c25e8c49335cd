package io.heddle.model.problem;

import io.heddle.model.host.PortClaims;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Quoted;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Reports ports whose VM has a MAC address that is not in their row, so that frames do not reach
 * the VM. The VM's address is the one in {@code external_ids:attached-mac} of its interface, or
 * else the one from which it sends. Ports with the address "unknown" may have any. The interface of
 * a container shows only the address of its VM. The class follows the commits and checks only
 * changed rows. Not thread-safe.
 */
public final class DifferentMacs {
  /** Maximum number of ports reported one by one; a last problem contains the number of others. */
  static final int REPORTED = 100;

  /** Problems by port name. */
  private final TreeMap<String, Problem> problems = new TreeMap<>();

  /**
   * Processes the changes up to a snapshot.
   *
   * @param changes all differences between the previous snapshot and this one
   * @return the current problems; empty if they have not changed
   */
  public Optional<List<Problem>> follow(Snapshot after, Collection<Change> changes) {
    var names = new HashSet<String>();
    for (var change : changes) {
      names.addAll(PortClaims.moved(after, change));
      if (change.kind().type() == LogicalSwitchPort.class) {
        change.before().map(Row::name).ifPresent(names::add);
        change.after().map(Row::name).ifPresent(names::add);
      }
    }
    boolean changed = false;
    for (var name : names) {
      var now = problem(after, name);
      var before = Optional.ofNullable(problems.remove(name));
      now.ifPresent(problem -> problems.put(name, problem));
      changed |= !now.equals(before);
    }
    return changed ? Optional.of(report()) : Optional.empty();
  }

  private List<Problem> report() {
    var reported = new ArrayList<>(problems.values().stream().limit(REPORTED).toList());
    if (problems.size() > REPORTED) {
      int more = problems.size() - REPORTED;
      var last = reported.get(REPORTED - 1).name();
      var message = more + " more ports have VMs with other MAC addresses; correct them, too";
      reported.add(new Problem("LogicalSwitchPort", last, message));
    }
    return List.copyOf(reported);
  }

  private static Optional<Problem> problem(Snapshot snapshot, String name) {
    return snapshot
        .byName(LogicalSwitchPort.class, name)
        .filter(port -> port.getType().isEmpty() && port.getParentName().isEmpty())
        .flatMap(port -> problem(snapshot, port));
  }

  private static Optional<Problem> problem(Snapshot snapshot, LogicalSwitchPort port) {
    var holder = PortClaims.of(port, snapshot).holder();
    var macs = holder.isPresent() ? macs(port) : Set.<Long>of();
    if (macs.isEmpty() || PortAddresses.takesUnknown(port)) {
      return Optional.empty();
    }
    return holder
        .map(row -> row.as(PortBinding.class))
        .flatMap(
            binding ->
                other(binding.getAttachedMac(), macs)
                    .map(
                        mac ->
                            "has the MAC address "
                                + mac
                                + " (external_ids:attached-mac of interface "
                                + Quoted.of(binding.getInterface())
                                + ")")
                    .or(
                        () ->
                            other(binding.getSeenMac(), PortAddresses.senders(port))
                                .map(
                                    mac ->
                                        "sends from the MAC address "
                                            + mac
                                            + " (interface "
                                            + Quoted.of(binding.getInterface())
                                            + ")"))
                    .map(fault -> problem(snapshot, port, binding, fault)));
  }

  /** Returns the VM's MAC address if it is known and not one of the port's. */
  private static Optional<String> other(String mac, Set<Long> macs) {
    return Optional.of(mac)
        .filter(text -> !text.isEmpty() && !macs.contains(PortAddresses.macBits(text)));
  }

  private static Set<Long> macs(LogicalSwitchPort port) {
    return PortAddresses.known(port).map(known -> known.mac()).collect(Collectors.toSet());
  }

  private static Problem problem(
      Snapshot snapshot, LogicalSwitchPort port, PortBinding binding, String fault) {
    var chassis = snapshot.get(Chassis.class, UUID.fromString(binding.getChassis()));
    var addresses = new ArrayList<>(port.getAddressesList());
    if (!port.getDynamicAddresses().isEmpty()) {
      addresses.add(port.getDynamicAddresses());
    }
    return new Problem(
        "LogicalSwitchPort",
        port.getName(),
        "has the addresses "
            + addresses.stream().map(Quoted::of).collect(Collectors.joining(", "))
            + ", but its VM on chassis "
            + chassis.map(Chassis::getName).orElse("")
            + " "
            + fault
            + "; give both the same MAC address, or add \"unknown\" to the port's addresses");
  }
}
