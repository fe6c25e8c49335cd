package io.heddle.it.packets;

import io.heddle.openflow.wire.ListenException;
import io.heddle.packets.Script;
import java.io.Closeable;
import java.io.IOException;

/**
 * Plays packet files on real Open vSwitch, one after the other. A test may generate the files: see
 * {@link Script#parse}. Starting a player is expensive, so a test class should keep one.
 */
public interface PacketPlayer extends Closeable {
  /** Starts switches with the userspace datapath. */
  static PacketPlayer inUserspace() throws IOException {
    return new UserspacePlayer();
  }

  /** Boots a Linux kernel in QEMU. {@code LAB_DEBIAN} selects the release. */
  static PacketPlayer onKernel() throws IOException {
    return new KernelPlayer();
  }

  /**
   * Plays a file, and fails if a switch differs from the tracer. It also fails if a packet gets
   * actions with {@link Hazards}, or if ovs-ofctl cannot read its own {@link PrintedFlows}.
   *
   * @return the file with the actual results, which the caller compares with the expected ones
   */
  Script play(Script script) throws ListenException;
}
