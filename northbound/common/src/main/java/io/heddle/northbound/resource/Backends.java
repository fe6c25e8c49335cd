package io.heddle.northbound.resource;

import io.heddle.model.net.Address;
import io.heddle.northbound.command.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The back ends of a service, which share a router.
 *
 * @param router its name
 */
record Backends(String router, List<Backend> all) {

  record Backend(Port port, Optional<Integer> number) {}

  static Backends read(Rows rows, List<String> words) {
    if (words.isEmpty()) {
      throw CommandFailure.invalid("a service needs backends");
    }
    var all = new ArrayList<Backend>();
    for (var word : words) {
      var parts = word.split(":", 2);
      all.add(
          new Backend(
              Port.read(rows, parts[0]),
              Stream.of(parts).skip(1).findFirst().map(Addresses::portNumber)));
    }
    var routers =
        all.stream()
            .map(backend -> backend.port.network())
            .distinct()
            .map(name -> Network.read(rows, name).router())
            .distinct()
            .toList();
    if (routers.size() > 1) {
      throw CommandFailure.refused(
          "the back ends are behind different routers: " + String.join(", ", routers));
    }
    return new Backends(routers.get(0), all);
  }

  static String endpoint(Address address, int number) {
    return (address.isIpv6() ? "[" + address + "]" : address.toString()) + ":" + number;
  }

  /** Lists the back ends for the {@link #endpoint} of a service, as its row has them. */
  String of(String vip) {
    int usual = Addresses.portNumber(vip.substring(vip.lastIndexOf(':') + 1));
    return all.stream()
        .map(one -> endpoint(one.port.address(vip.startsWith("[")), one.number.orElse(usual)))
        .distinct()
        .collect(Collectors.joining(","));
  }
}
