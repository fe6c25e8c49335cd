package io.heddle.feature.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Endpoint;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelectionFieldsTest {
  /** Service, protocol, selected fields, hash, and whether these have no effect. */
  @ParameterizedTest
  @CsvSource({
    "192.0.2.1:80, 6, '', '', false",
    "192.0.2.1:80, 6, ip_src, NW_SRC, false",
    "192.0.2.1:80, 6, ip_src ip_dst tp_src tp_dst, SYMMETRIC_L3L4_UDP, false",
    "192.0.2.1:80, 17, ip_src tp_src, SYMMETRIC_L3L4_UDP, false",
    "192.0.2.1:80, 6, ip_src eth_src, NW_SRC, false",
    "192.0.2.1:80, 6, eth_src, ETH_SRC, false",
    "192.0.2.1:80, 6, eth_src tp_src, ETH_SRC, false",
    "192.0.2.1:80, 6, ip_dst, NW_DST, false",
    "192.0.2.1:80, 6, tp_dst eth_dst, NW_DST, false",
    // Packets without ports.
    "192.0.2.1, 0, ip_src tp_src, NW_SRC, false",
    // Fields of the other IP version.
    "192.0.2.1:80, 6, ipv6_src, '', false",
    "'[2001:db8::1]:80', 6, ip_src, NW_SRC, false",
    "'[2001:db8::1]:80', 6, ip_src ip_dst tp_src tp_dst, SYMMETRIC_L3L4_UDP, false",
    "'[2001:db8::1]:80', 6, ip_dst, NW_DST, false",
    "'[2001:db8::1]:80', 6, '', '', false",
    "'[2001:db8::1]:80', 6, ip_src ipv6_src, NW_SRC, false",
    // Open vSwitch has no such hash.
    "192.0.2.1:80, 6, tp_src, '', true",
    "192.0.2.1:80, 6, tp_src ipv6_src, '', true",
    "'[2001:db8::1]:80', 6, tp_src, '', true",
  })
  void choosesAHashThatDependsOnNoOtherField(
      String service, int protocol, String names, String hash, boolean fault) {
    var fields = new SelectionFields(names.isEmpty() ? Set.of() : Set.of(names.split(" ", -1)));
    var frontend = new Frontend(Endpoint.parse(service).orElseThrow(), protocol);
    assertEquals(hash, fields.hash(frontend).map(Enum::name).orElse(""));
    assertEquals(fault, fields.fault(Family.of(frontend.endpoint().ip())).isPresent());
  }
}
