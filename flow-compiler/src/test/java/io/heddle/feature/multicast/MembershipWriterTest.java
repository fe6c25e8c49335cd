package io.heddle.feature.multicast;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.punt.RoutedHost;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MembershipWriterTest {
  private final RoutedHost host = new RoutedHost();

  private UUID port(String name) {
    return host.store().snapshot().index(LogicalSwitchPort.class, "name", name).iterator().next();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFloodOfOnePortDoesNotDelayAnother(boolean joins) {
    host.commit(
        Edit.put(LogicalSwitchPort.newBuilder().setName("quiet").setLogicalSwitch("s1").build()));
    var time = new VirtualTime(1);
    var scheduler = time.process();
    var writer = new MembershipWriter(host.store(), scheduler, scheduler.loop("multicast"));
    for (int i = 0; i < 20_000; i++) {
      var group = new Membership(port("vm"), "239.1." + i / 256 + "." + i % 256);
      writer.write(group, Optional.of("IGMPv3").filter(protocol -> joins));
    }
    var other = new Membership(port("quiet"), "239.2.2.2");
    writer.write(other, Optional.of("IGMPv3"));
    time.eventually("the first batch", () -> time.tasks() > 0);
    assertTrue(other.row(host.store().snapshot()).isPresent());
  }
}
