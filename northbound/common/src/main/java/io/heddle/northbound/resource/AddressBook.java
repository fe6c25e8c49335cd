package io.heddle.northbound.resource;

import io.heddle.model.net.Address;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The addresses that can be given out in a network or an uplink, and their present users. */
final class AddressBook {
  private final String place;
  private final Consumer<Address> taken;
  private final List<Range> ranges;
  private final Map<Address, String> users = new HashMap<>();

  /**
   * @param place its name in messages
   * @param taken gets each address that is given out
   */
  AddressBook(String place, List<Range> ranges, List<Gateway> gateways, Consumer<Address> taken) {
    this.taken = taken;
    this.place = place;
    this.ranges = ranges;
    gateways.forEach(gateway -> users.put(gateway.address(), "the router"));
  }

  void add(Collection<String> values, String user) {
    Addresses.in(values).forEach(address -> users.putIfAbsent(address, user));
  }

  void addPorts(List<Stored<LogicalSwitchPort>> ports) {
    for (var stored : ports) {
      var port = new Port(stored);
      port.addresses().forEach(address -> users.putIfAbsent(address, "port " + port.name()));
    }
  }

  void addServices(List<Stored<LoadBalancer>> services) {
    services.forEach(
        service -> add(service.row().getVipsMap().keySet(), "service " + service.row().getName()));
  }

  /** Returns the lowest free address. */
  Address free(boolean ipv6) {
    var own = ranges.stream().filter(range -> range.first().isIpv6() == ipv6).toList();
    var free =
        own.stream()
            .flatMap(range -> range.firstFree(users.keySet()).stream())
            .findFirst()
            .orElseThrow(
                () ->
                    CommandFailure.refused(
                        "%s has no free %s address in %s"
                            .formatted(place, Addresses.version(ipv6), Addresses.text(ranges))));
    taken.accept(free);
    return free;
  }

  /** Refuses an address that cannot be given out. */
  void check(Address address) {
    taken.accept(address);
    if (users.containsKey(address)) {
      throw CommandFailure.refused(
          "%s already belongs to %s in %s".formatted(address, users.get(address), place));
    }
    if (ranges.stream().noneMatch(range -> range.contains(address))) {
      throw CommandFailure.refused(
          "%s is not among the addresses of %s: %s"
              .formatted(address, place, Addresses.text(ranges)));
    }
  }
}
