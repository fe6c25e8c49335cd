package io.heddle.northbound.bgp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.Destination;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.Address;
import io.heddle.model.net.Community;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.bgp.ReceivedRoutes.Received;
import io.heddle.northbound.bgp.message.RouteChanges;
import io.heddle.northbound.bgp.wire.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RouteMessagesTest {
  @Test
  void routesOfEachFamilyArriveWithAllAttributes() throws Exception {
    var ipv4 = Prefix.parseNetwork("10.1.0.0/16").orElseThrow();
    var ipv6 = Prefix.parseNetwork("2001:db8:1::/48").orElseThrow();
    var vtep = Address.ipv4(0xc000_0201L);
    var attributes =
        new Attributes(
            ipv6.network(),
            0xffff_fff0L,
            Community.all(List.of("65000:1", "no-export", "4200000000:1:2")),
            List.of(-5L, 7L),
            Optional.of(new Attributes.PmsiTunnel(6, 100, vtep)));
    var paths =
        List.of(
            new Path(
                attributes,
                2,
                List.of(4_200_000_000L, 1L, 2L),
                2,
                OptionalLong.of(0),
                OptionalInt.of(-3)),
            Path.external(Attributes.via(vtep), 65_001));
    var mac = Address.mac(0x0c00_0000_0001L);
    var sent = new HashMap<Destination, List<Received>>();
    for (var nlri :
        List.<Nlri>of(
            new Nlri.Unicast(ipv4),
            new Nlri.Unicast(ipv6),
            new EvpnNlri.Machine(1, 0, mac, Optional.of(vtep), 100, OptionalInt.of(5000)),
            new EvpnNlri.Machine(1, 0, mac, Optional.empty(), 100, OptionalInt.empty()),
            new EvpnNlri.Floods(-1, 100, vtep),
            new EvpnNlri.Network(1, 0, ipv6, 5000, true))) {
      sent.put(
          Destination.of("", nlri),
          paths.stream().map(path -> new Received(UUID.randomUUID(), 0, nlri, path)).toList());
    }
    sent.put(Destination.of("red", new Nlri.Unicast(ipv4)), List.of());

    var message = RouteChanges.newBuilder();
    sent.forEach(new RouteMessages(message)::add);
    assertEquals(sent, RouteMessages.read(RouteChanges.parseFrom(message.build().toByteArray())));
  }
}
