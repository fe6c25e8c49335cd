package io.heddle.it.packets;

import io.heddle.it.oracle.PlayedFiles;
import io.heddle.model.Depth;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the data files of the packet tests on the datapath of a real Linux kernel. The complete
 * {@link Depth} plays all files. Others play a few.
 */
@Tag("random")
class KernelPacketsIT {
  private static final String FEW =
      "port-security-ipv6,neighbour-discovery-kernel,encapsulation-gateways,gateway-mtu,balancer-errors,learning.,qos.,qos-solicitations,qos-answers,qos-slow-path,nat-pings-of-inner-routers";

  /** One of so many other files is played too. */
  private static final int SAMPLE = 128;

  private static PacketPlayer player;

  @BeforeAll
  static void boot() throws IOException {
    player = PacketPlayer.onKernel();
  }

  @AfterAll
  static void stop() throws IOException {
    player.close();
  }

  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    var all = PacketFiles.named("");
    if (Depth.isComplete() || PacketFiles.areChosen()) {
      return PacketFiles.tests(all, player::play);
    }
    var passed = PlayedFiles.ON_KERNELS.among(all);
    return PacketFiles.tests(
        PacketFiles.withSample("KernelPacketsIT", FEW, passed, SAMPLE), player::play);
  }
}
