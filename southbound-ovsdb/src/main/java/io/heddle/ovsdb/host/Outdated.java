package io.heddle.ovsdb.host;

import com.google.common.collect.Sets;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Datapath;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.wire.TableChanges;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The results of a host's comparison with the store that changes have made invalid. Not
 * thread-safe.
 */
public final class Outdated {
  private final Set<String> interfaces = new HashSet<>();
  private boolean infrastructure;
  private boolean limits;

  /** Returns what an update of the host's database makes invalid. */
  static Outdated by(TableChanges changes, HostState before, HostState after) {
    var outdated = new Outdated();
    var ports = before.index().changedPorts(changes);
    for (var uuid : changes.table("Bridge").keySet()) {
      var was = before.bridges().get(uuid);
      var is = after.bridges().get(uuid);
      outdated.infrastructure |= !was.map(Bridge::settings).equals(is.map(Bridge::settings));
      ports.addAll(
          Sets.symmetricDifference(
              was.map(Bridge::ports).getOrElse(Set.of()),
              is.map(Bridge::ports).getOrElse(Set.of())));
    }
    for (var host : List.of(before, after)) {
      ports.forEach(uuid -> host.ports().get(uuid).forEach(port -> outdated.add(port, host)));
    }
    for (var uuid : changes.table("Datapath").keySet()) {
      var was = before.datapaths().get(uuid).map(Datapath::capabilities);
      outdated.infrastructure |=
          !was.equals(after.datapaths().get(uuid).map(Datapath::capabilities));
    }
    outdated.infrastructure |=
        !changes.table("Controller").isEmpty()
            || !changes.table(PrefixTables.TABLE).isEmpty()
            || !before
                .root()
                .map(OpenVSwitch::settings)
                .equals(after.root().map(OpenVSwitch::settings));
    outdated.limits =
        Stream.of("QoS", "Queue", "Datapath", "CT_Zone").anyMatch(t -> !changes.table(t).isEmpty());
    return outdated;
  }

  private void add(Port port, HostState host) {
    infrastructure |= !PortIndex.isOfVm(port, host.interfaces());
    host.interfacesOf(port).forEach(row -> interfaces.add(row.name()));
  }

  /** Adds the results for the interface with this name. */
  public void addInterface(String name) {
    interfaces.add(name);
  }

  /** Adds the results that belong to no single interface, such as those for tunnels. */
  public void addInfrastructure() {
    infrastructure = true;
  }

  public void addAll(Outdated more) {
    interfaces.addAll(more.interfaces);
    infrastructure |= more.infrastructure;
    limits |= more.limits;
  }

  /** The names of interfaces, which need not exist any more. */
  Set<String> interfaces() {
    return interfaces;
  }

  boolean infrastructure() {
    return infrastructure;
  }

  /** Whether the host's rows for queues or connection tracking zones have changed. */
  boolean limits() {
    return limits;
  }
}
