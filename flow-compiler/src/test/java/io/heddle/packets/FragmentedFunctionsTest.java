package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene.Witness;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No packet file can show this, because Open vSwitch holds back a single fragment. */
class FragmentedFunctionsTest {
  private static final String NETWORK =
      """
      host hv1 geneve 192.0.2.1
      switch s1
      port a on s1 at hv1 addresses "0a:0a 10.0.1.10"
      port b on s1 at hv1 addresses "0a:0b 10.0.1.11"
      port in on s1 at hv1
      port out on s1 at hv1
      port tap on s1 at hv1
      set LogicalSwitchPort in options.is-nf=true
      set LogicalSwitchPort out options.is-nf=true
      row NetworkFunction name=fw id=1 inport=in outport=out
      row NetworkFunction name=ids id=2 inport=tap outport=tap
      row NetworkFunctionGroup name=taps id=1 mode=vtap network_function=ids
      row NetworkFunctionGroup name=walls id=7 mode=inline network_function=fw
      """;

  private static final String RULE =
      "row Acl switches=s1 direction=to-lport priority=9 action=allow-related"
          + " network_function_group=%s match=udp.dst==%d";

  @Test
  void fragmentsPassTheGroupThatCanRefuseThem() {
    var scene = new TestScene(new MemoryStore(), Witness.NOBODY);
    NETWORK.lines().forEach(scene::perform);
    scene.perform(RULE.formatted("walls", 53));
    scene.perform(RULE.formatted("taps", 54));
    var answer =
        scene.perform(
            "send a eth 0a:0a > 0a:0b ip 10.0.1.10 > 10.0.1.11 frag 0x2000 udp 4000 > 55 zeros 8");
    assertEquals(List.of("hv1 out"), answer.stream().map(line -> line.split(":", 2)[0]).toList());
  }
}
