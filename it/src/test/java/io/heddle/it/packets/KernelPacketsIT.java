package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.oracle.PlayedFiles;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.packets.Installation;
import io.heddle.packets.Script;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the data files of the packet tests on the datapath of a real Linux kernel. A test also fails
 * if the kernel refuses a flow, or if steady traffic would keep passing ovs-vswitchd. The complete
 * {@link Depth} plays all files, in a new installation and in their old formats. Others play a few.
 */
class KernelPacketsIT {
  private static final String FEW =
      "port-security-ipv6,neighbour-discovery-kernel,encapsulation-gateways,gateway-mtu,balancer-errors,learning.,qos.,qos-solicitations,qos-answers";

  /** One of so many other files is played too, and as many in their old formats. */
  private static final int SAMPLE = 128;

  private static final Pattern EMPTY_FRAME =
      Pattern.compile("send .* eth \\S+ > \\S+( (vlan|pcp|type) \\w+)*");

  private static KernelPool pool;

  @BeforeAll
  static void boot() throws IOException {
    pool = new KernelPool();
  }

  @AfterAll
  static void stop() throws IOException {
    pool.close();
  }

  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    var all = PacketFiles.named("");
    if (Depth.isComplete() || PacketFiles.areChosen()) {
      return PacketFiles.inBothFormats(all, all, KernelPacketsIT::play);
    }
    var passed = PlayedFiles.ON_KERNELS.among(all);
    return PacketFiles.inBothFormats(
        PacketFiles.withSample("KernelPacketsIT", FEW, passed, SAMPLE),
        Rotation.share("KernelPacketsIT old_format", passed, SAMPLE),
        KernelPacketsIT::play);
  }

  private static void play(Script script, Installation installation) {
    assertAll(
        () -> RealHosts.play(onKernel(script), installation, pool, last -> {}),
        () -> assertEquals("", String.join("\n", pool.faults())));
  }

  /** Some results then differ from the file, but never from the tracer. */
  private static Script onKernel(Script script) {
    return script.with(
        script.entries().stream()
            .map(e -> new Script.Entry(e.number(), e.line(), onKernel(e.command()), e.expected()))
            .toList());
  }

  /** Hosts lack what the kernel lacks. Linux drops a frame that ends right after its tags. */
  private static String onKernel(String command) {
    if (command.startsWith("host ")) {
      return command + " without nd_ext";
    }
    if (command.startsWith("set Chassis ")) {
      return command.replace("datapath-type=netdev", "datapath-type=system");
    }
    return EMPTY_FRAME.matcher(command).matches() ? command + " data 0000" : command;
  }
}
