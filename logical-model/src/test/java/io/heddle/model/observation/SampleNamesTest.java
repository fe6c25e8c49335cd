package io.heddle.model.observation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SampleNamesTest {
  @ParameterizedTest
  @CsvSource({"INGRESS, DROPPED_TO_PORT, shop/in-b", "EGRESS, DROPPED_FROM_PORT, shop/out-a"})
  void theDropOfAnIsolatedPodNamesItsPolicy(PolicyIsolation direction, Cause cause, String policy) {
    var store = new MemoryStore();
    var uuid = new UUID(0, 7);
    var acl =
        Acl.newBuilder()
            .setName(direction.acl())
            .setDirection("to-lport")
            .setAction("drop")
            .setMatch("ip")
            .addSwitches("s")
            .putExternalIds(KubernetesMarks.OWNER, "isolated pods");
    var network = LogicalSwitch.newBuilder().setName("s").build();
    store.commit(Edit.transaction(Edit.put(network), Edit.put(uuid, acl.build()))).join();
    for (var name : new String[] {"a", "b"}) {
      var policies = "egress=shop/out-" + name + ",ingress=shop/in-" + name;
      var group =
          PortGroup.newBuilder().setName(name).putExternalIds(PolicyIsolation.POLICIES, policies);
      var port =
          LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s").addPortGroups(name);
      store.commit(Edit.transaction(Edit.put(group.build()), Edit.put(port.build()))).join();
    }
    var rows = store.snapshot();
    var mark =
        new Mark(
            cause,
            Mark.number(uuid),
            rows.byName(LogicalSwitch.class, "s").orElseThrow().getTunnelKey(),
            rows.byName(LogicalSwitchPort.class, "a").orElseThrow().getTunnelKey(),
            rows.byName(LogicalSwitchPort.class, "b").orElseThrow().getTunnelKey());
    var sample = new SampledPacket(uuid, mark, "", Optional.empty(), Optional.empty(), 6, 22);

    assertEquals(policy, new SampleNames(rows).describe(sample).getRow().getName());
  }
}
