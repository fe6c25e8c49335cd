package io.heddle.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.v1.ResourceChange;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NewerFieldsTest {
  @Test
  void aFieldCountsOnlyInTheKindThatHasGainedIt() {
    var change = ResourceChange.newBuilder();
    change.addResourcesBuilder().getPortBuilder().setName("vm").addAddresses("10.0.0.2");
    change.addResourcesBuilder().getNetworkBuilder().setName("web").addSubnets("10.0.0.0/24");
    assertEquals(Optional.empty(), NewerFields.in(change.build()));
    change.addResourcesBuilder().getGroupBuilder().setName("bad").addAddresses("192.0.2.1");
    assertEquals(Optional.of("addresses"), NewerFields.in(change.build()));
  }

  @Test
  void soDoesAValueThatSwitchesSomethingOff() {
    var change = ResourceChange.newBuilder();
    change.addResourcesBuilder().getNetworkBuilder().setName("web").setWithRouter(false);
    assertEquals(Optional.of("with_router"), NewerFields.in(change.build()));
  }
}
