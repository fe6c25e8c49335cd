package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.SwitchUpdateTest.flow;
import static io.heddle.openflow.SwitchUpdateTest.keys;
import static io.heddle.openflow.SwitchUpdateTest.units;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.model.Needs;
import io.heddle.openflow.message.Protocol;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A switch without changes and packet-ins is rarely read, and is repaired nevertheless. */
class QuietSwitchTest {
  private static final OpenflowSettings SETTINGS =
      OpenflowSide.QUICK.withKeepalive(Duration.ofMillis(100)).withResync(Duration.ofMillis(500));

  /** The types of multipart requests. */
  private final Multiset<Integer> requests = ConcurrentHashMultiset.create();

  private void count(ByteBuffer message) {
    if (message.get(1) == Protocol.MULTIPART_REQUEST) {
      requests.add((int) message.getShort(8));
    }
  }

  @Test
  void mostComparisonsReadOnlyASummary() {
    Needs.openVswitch();
    try (var host = OvsSwitch.start(0x1012);
        var controller = new OpenflowSide(SETTINGS);
        var relay = new ChangingRelay(controller.port(), this::count, message -> {})) {
      controller.time.stop();
      var chassis = controller.chassis("hv1", host);
      host.connect(relay.port());
      controller.install(chassis, units(0, 10));
      becomes(1, () -> requests.count(Protocol.MULTIPART_METER));
      requests.clear();

      // No summary shows this change.
      host.ofctl("del-flows", "cookie=0x%x/-1".formatted(flow(5).cookie()));
      host.ofctl(
          "add-flow",
          "cookie=0x1234567812345678,table=%d,actions=drop".formatted(flow(5).table().number()));
      for (int i = 0; i < OpenflowSettings.COMPARISONS; i++) {
        var last = controller.state(chassis).orElseThrow().lastResync();
        controller.time.pass(SETTINGS.resync());
        eventually(
            "it is compared",
            () -> !controller.state(chassis).orElseThrow().lastResync().equals(last));
      }
      becomes(keys(units(0, 10)), () -> host.born().keySet());
      assertEquals(1, requests.count(Protocol.MULTIPART_FLOW));
      assertEquals(0, requests.count(Protocol.MULTIPART_METER));
    }
  }
}
