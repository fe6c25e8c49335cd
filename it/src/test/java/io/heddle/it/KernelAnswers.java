package io.heddle.it;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import java.time.Duration;
import java.util.List;

/**
 * Replies that cross a tunnel to a router on another host. A rule accepts them at its port, and
 * their connection at that of the client. The networks are those of {@link RoutedPair}, with a VM
 * of s2 on another host.
 */
record KernelAnswers(LabTest test, Host kernel, Vm near, Vm far) {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final String RULES =
      """
      - {kind: Acl, switches: [s1, s2], direction: to-lport, priority: 10, action: drop, match: ip}
      - {kind: Acl, switches: [s1, s2], direction: to-lport, priority: 11, action: allow-related, match: 'icmp4.type == 8 || icmp6.type == 128'}
      - {kind: Acl, switches: [s1, s2], direction: to-lport, priority: 12, action: allow, match: '!ct.trk && (icmp4.type == 0 || icmp6.type == 129)'}
      """;

  private static final String ROUTER =
      """
      - {kind: LogicalRouter, name: r, options: {chassis: %s}}
      """;

  void check() {
    test.northbound.commit(RULES);
    for (var type : List.of("vxlan", "geneve")) {
      test.encapsulation(type);
      assertAnswers(kernel, near, "10.0.2.13", "fd00:2::13");
      assertAnswers(test.hv1, far, "10.0.1.11", "fd00:1::11");
    }
  }

  private void assertAnswers(Host router, Vm from, String... addresses) {
    test.northbound.commit(ROUTER.formatted(router.name()));
    test.northbound.awaitInstalled();
    for (var address : List.of(addresses)) {
      from.awaitReaches(address, PATIENCE);
    }
  }
}
