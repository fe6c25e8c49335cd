package io.heddle.northbound.suggestion;

import com.google.common.base.Strings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Puts the ports that do the same into groups: the back ends of a service, and the ports of a
 * network that offer and use the same services.
 */
final class Roles {
  /** Leaves room for a number in a name of 63 characters. */
  private static final int LONGEST = 56;

  private final Neighbourhood around;
  private final Map<String, String> byPort = new HashMap<>();
  private final SortedMap<String, List<String>> groups = new TreeMap<>();
  private final Set<String> taken = new HashSet<>();

  /** The groups that the network's owner or no file has, by their ports. */
  private final Map<Set<String>, String> existing = new HashMap<>();

  Roles(List<Permit> permits, Neighbourhood around, String owner) {
    this.around = around;
    readNames(owner);
    var habits = new TreeMap<String, Set<Object>>();
    for (var permit : permits) {
      BiConsumer<String, Boolean> note =
          (port, client) ->
              habits
                  .computeIfAbsent(port, any -> new HashSet<>())
                  .add(List.of(client, permit.protocol(), permit.port()));
      note.accept(permit.target(), permit.outgoing());
      note.accept(permit.peer(), !permit.outgoing());
    }
    var served = new HashMap<String, Set<Object>>();
    for (var service : around.services) {
      around
          .backends(service)
          .forEach(
              to ->
                  served.computeIfAbsent(to.port(), any -> new HashSet<>()).add(service.getName()));
    }
    served.forEach(habits::put);
    var alike = new LinkedHashMap<List<Object>, List<String>>();
    habits.forEach(
        (name, own) ->
            around
                .port(name)
                .ifPresent(
                    port ->
                        alike
                            .computeIfAbsent(
                                List.of(port.getNetwork(), own), any -> new ArrayList<>())
                            .add(name)));
    alike.values().stream().filter(ports -> ports.size() > 1).forEach(this::add);
  }

  private void readNames(String owner) {
    var ofNetwork =
        around.all.stream().filter(one -> one.getNetwork().equals(around.network)).findAny();
    for (var one : around.all) {
      taken.addAll(
          List.of(one.getNetwork().getName(), one.getPort().getName(), one.getUplink().getName()));
      if (one.hasGroup() && !one.getOwner().equals(owner)) {
        taken.add(one.getGroup().getName());
        if (one.getOwner().isEmpty() || one.getOwner().equals(ofNetwork.orElseThrow().getOwner())) {
          existing.putIfAbsent(Set.copyOf(one.getGroup().getPortsList()), one.getGroup().getName());
        }
      }
    }
  }

  private void add(List<String> ports) {
    var name = existing.get(Set.copyOf(ports));
    if (name == null) {
      name = freeName(ports);
      groups.put(name, ports);
    }
    for (var port : ports) {
      byPort.put(port, name);
    }
  }

  /** Such as "shop-web" for the ports web1 and web2 of the network shop. */
  private String freeName(List<String> ports) {
    var network = around.network.getName();
    var stem =
        ports.stream().reduce(Strings::commonPrefix).orElseThrow().replaceFirst("[\\d._-]+$", "");
    var word = stem.isEmpty() || stem.equals(network) ? "ports" : stem;
    var whole = network + (around.isOwn(ports.get(0)) ? "-" : "-peer-") + word;
    var usual = whole.substring(0, Math.min(whole.length(), LONGEST));
    var name = usual;
    for (int i = 2; !taken.add(name); i++) {
      name = usual + "-" + i;
    }
    return name;
  }

  /** The group of a port; any other name or address stands for itself. */
  String of(String name) {
    return byPort.getOrDefault(name, name);
  }

  /** The groups that the file may have to declare, with their ports. */
  SortedMap<String, List<String>> groups() {
    return groups;
  }
}
