package io.heddle.framework.pipeline;

import io.heddle.framework.flow.Action;

/**
 * Limits of Open vSwitch on the processing of one packet (ofproto-dpif-xlate). It stops when one of
 * them is exceeded.
 */
public final class Bounds {
  /**
   * Look-ups after the first (MAX_RESUBMITS): each resubmit and each goto counts, whether or not it
   * finds a flow. After a check of the packet length, Open vSwitch processes both outcomes, and
   * both count. If the limit is exceeded, the packet and all its copies are dropped.
   */
  public static final int LOOKUPS = 4_096;

  /**
   * Nested resubmits that do not go to a later table (MAX_DEPTH). At this depth no flow can
   * continue to another table. If the limit is exceeded, the packet and all its copies are dropped.
   */
  public static final int DEPTH = 64;

  /**
   * Size of the resulting datapath actions, as Netlink attributes, in bytes. If the limit is
   * exceeded, the actions so far are applied and the rest is left out.
   */
  public static final int ACTION_BYTES = 0xffff;

  /**
   * Nesting of actions that the Linux kernel's datapath accepts since 2024
   * (OVS_COPY_ACTIONS_MAX_DEPTH). If the limit is exceeded, it drops the packet. Actions after a
   * check of the packet length are one level deeper, and so is a meter.
   */
  public static final int NESTING = 16;

  /**
   * How often a packet can come back from the datapath, nested; each time the other limits start
   * again. It does so after each look-up of its connection, before the first choice of a member of
   * a group or {@link Action.Recirculate}, and when it leaves a tunnel. If the limit is exceeded,
   * the userspace datapath drops the packet (MAX_RECIRC_DEPTH in lib/dpif-netdev: 6 up to Open
   * vSwitch 3.2, then 8).
   */
  public static final int RECIRCULATIONS = 6;

  /** Size of a flow with its actions in bytes; the length of an OpenFlow message has 16 bits. */
  public static final int FLOW_BYTES = 0xffff;

  private Bounds() {}
}
