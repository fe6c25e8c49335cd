package io.heddle.analysis.trace;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Translation.Kind;
import io.heddle.framework.packet.MisplacedChecksum;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;

/**
 * The ways in which the datapaths' connection tracking differs. Where a host has not reported its
 * datapath, the tracer translates only the packets that Linux translates.
 *
 * @param userspace whether the host has reported that it uses the userspace datapath
 * @param linux whether it is known to use that of Linux. All others may have the fault {@link
 *     MisplacedChecksum}
 */
record TrackingDatapath(boolean userspace, boolean linux) {
  /**
   * Whether an action translates a packet of a connection. Before the first reply, Linux does so
   * only if the action names the translated end (nf_ct_nat in net/netfilter/nf_nat_ovs.c).
   */
  boolean translates(Action.Ct ct, boolean replied) {
    return ct.translation()
        .filter(how -> userspace || replied || how.kind() != Kind.EXISTING)
        .isPresent();
  }

  /**
   * Whether an action drops the packet instead of storing its connection. Linux does so if another
   * connection has the addresses and ports of the replies (__nf_conntrack_confirm).
   */
  boolean refuses(Action.Ct ct, TrackingResult result) {
    return linux
        && ct.commit()
        && result.connection().filter(result.connections()::clashes).isPresent();
  }

  /** Returns the windows of a connection that begins with this packet. */
  TcpWindows windows(Packet first) {
    return userspace ? TcpWindows.of(first) : TcpWindows.UNCHECKED;
  }

  /**
   * Whether an action translates an ICMP error about a connection. In the connection's original
   * direction, Linux does so only if the action commits.
   */
  boolean translatesError(Action.Ct ct, boolean isReply) {
    return ct.translation().isPresent() && (userspace || isReply || ct.commit());
  }

  /**
   * Returns an ICMP error with another address in its own header.
   *
   * @param protocol that of the connection
   */
  Packet translate(Packet error, Field address, Address to, int protocol) {
    return linux
        ? error.with(address, Bits.of(to))
        : MisplacedChecksum.translate(error, address, Bits.of(to), protocol);
  }
}
