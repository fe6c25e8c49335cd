package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.packets.Script;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * Plays packet files on the datapath of a real Linux kernel. A file also fails if the kernel
 * refuses a flow, or if steady traffic would keep passing ovs-vswitchd.
 */
final class KernelPlayer implements PacketPlayer {
  private static final Pattern EMPTY_FRAME =
      Pattern.compile("send .* eth \\S+ > \\S+( (vlan|pcp|type) \\w+)*");

  private final KernelPool pool;

  KernelPlayer() throws IOException {
    this.pool = new KernelPool();
  }

  @Override
  public Script play(Script script) {
    var played = new AtomicReference<Script>();
    assertAll(
        () -> played.set(RealHosts.play(onKernel(script), pool, KernelSwitch::requireRestorable)),
        () -> assertEquals("", String.join("\n", pool.faults())));
    return played.get();
  }

  @Override
  public void close() throws IOException {
    pool.close();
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
    if (command.matches("(set|add) Chassis .*")) {
      return command.replace("datapath-type=netdev", "datapath-type=system");
    }
    return EMPTY_FRAME.matcher(command).matches() ? command + " data 0000" : command;
  }
}
