package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.openflow.SwitchUpdateTest.keys;
import static io.heddle.openflow.SwitchUpdateTest.units;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.openflow.message.MessageBuffer;
import io.heddle.openflow.message.Protocol;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Open vSwitch discards a bundle that is idle for 10 s (other_config:bundle-idle-timeout), and
 * treats the remaining messages as a new bundle.
 */
class ExpiredBundleTest {
  private static final int FLOWS = 3_000;

  /** The last bytes of the error: the ONF's experimenter error OFPBFC_TIMEOUT. */
  private static final byte[] TIMEOUT =
      new MessageBuffer(8).u16(0xffff).u16(2314).u32(Protocol.ONF).toArray();

  /**
   * The bundle is delayed near its start, or so close to its end that only a few messages remain.
   */
  @ParameterizedTest
  @ValueSource(ints = {2_000, 200_000})
  void aBundleThatTheSwitchDiscardedDoesNotCountAsInstalled(int bytes) throws IOException {
    try (var host = OvsSwitch.start(0x1009);
        var controller = new OpenflowSide();
        var link = new SlowLink(controller.port())) {
      var chassis = controller.chassis("hv1", host);
      host.connect(link.port());
      controller.install(chassis, units(0, 10));
      host.vsctl("set", "Open_vSwitch", ".", "other_config:bundle-idle-timeout=1");
      link.hold(bytes, TIMEOUT);
      long revision = controller.plans.plan(chassis, units(5, FLOWS));
      becomes(true, link::held);
      // The next bundle must not expire on a slow machine.
      host.vsctl("set", "Open_vSwitch", ".", OvsSwitch.LASTING_BUNDLES);
      becomes(OptionalLong.of(revision), () -> controller.progress.installed(chassis));
      assertEquals(keys(units(5, FLOWS)), host.born().keySet());

      becomes(List.of(), controller.problems::list);
    }
  }
}
