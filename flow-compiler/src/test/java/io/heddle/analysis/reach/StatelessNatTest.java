package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A stateless rule gives its external address also to the replies of a VM that was addressed
 * directly. That ends once the rule has to track connections.
 */
class StatelessNatTest extends GuardedNetwork {
  @BeforeEach
  void translate() {
    scene.perform("delete Acl name=closed");
    scene.perform("delete GatewayChassis name=g");
    scene.perform("set LogicalRouter r options.chassis=hv1");
    scene.perform(
        "row Nat routers=r type=dnat_and_snat external_ip=198.51.100.21 logical_ip=10.0.2.21 options.stateless=true");
  }

  private List<String> ofReplies(String... commands) {
    return sentences(commands).stream()
        .filter(one -> one.startsWith("switch front may gain or lose the replies of group db"))
        .toList();
  }

  private void changesReplies(String... commands) {
    assertTrue(ofReplies(commands).stream().anyMatch(one -> one.contains("UDP")), commands[0]);
  }

  @Test
  void theFirstServiceOfTheVmChangesItsReplies() {
    scene.perform("row LoadBalancer name=other vips.203.0.113.1:80=10.0.1.11:80");
    scene.perform("row LoadBalancer name=one vips.203.0.113.2:80=10.0.2.21:80");
    scene.perform("row LoadBalancer name=two vips.203.0.113.3:80=10.0.2.21:81");
    var router = "set LogicalRouter r load_balancer=other";
    scene.perform(router);
    changesReplies(router + " load_balancer=one");
    assertEquals(List.of(), ofReplies(router + " load_balancer=one load_balancer=two"));
    changesReplies(router);
  }

  @Test
  void soDoesAStatefulRule() {
    changesReplies("row Nat routers=r type=dnat external_ip=198.51.100.22 logical_ip=10.0.2.21");
    changesReplies("delete Nat type=dnat");
  }
}
