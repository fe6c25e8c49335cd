package io.heddle.it.watch;

import io.heddle.it.lab.Vm;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same captures on the datapath of Debian 12's kernel. */
@Tag("long")
class KernelCaptureIT extends CaptureIT {
  @Override
  boolean onKernel() {
    return true;
  }

  /** No test: the lab cannot move the VMs of emulated hosts. */
  @Override
  void aCaptureFollowsAMigration() {}

  /** With offloads, tcpdump in the sender would show frames without their checksums. */
  @Test
  @Override
  void tsharkReadsTheFramesThatTcpdumpSeesInTheVms() {
    offload("off");
    try {
      super.tsharkReadsTheFramesThatTcpdumpSeesInTheVms();
    } finally {
      offload("on");
    }
  }

  private void offload(String state) {
    List.of("vm1", "vm2")
        .forEach(vm -> new Vm(cloud.lab, vm).run("ethtool", "-K", "eth0", "tx", state));
  }
}
