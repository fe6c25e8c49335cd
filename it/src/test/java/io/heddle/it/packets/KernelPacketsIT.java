package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.oracle.PlayedFiles;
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
 * if the kernel refuses a flow, or if steady traffic would keep passing ovs-vswitchd. {@code make
 * kernel} runs all files, and {@code make test-hosts} a few.
 */
class KernelPacketsIT {
  private static final String FEW =
      "port-security-ipv6,neighbour-discovery-kernel,encapsulation-gateways,gateway-mtu,balancer-errors,learning.,qos.,qos-solicitations";

  /** One of so many other files is played too. */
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
    var files = PacketFiles.named("");
    if (!Boolean.getBoolean("kernel.all")) {
      files =
          PacketFiles.withSample(
              "KernelPacketsIT", FEW, PlayedFiles.ON_KERNELS.among(files), SAMPLE);
    }
    return PacketFiles.tests(files, KernelPacketsIT::play);
  }

  private static void play(Script script) {
    assertAll(
        () -> RealHosts.play(onKernel(script), pool, last -> {}),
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
