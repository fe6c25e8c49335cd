package io.heddle.framework.flow;

/**
 * Values of {@link Field#OUTPORT}, and some of {@link Field#CHASSIS}, that stand for more, or less,
 * than one known port or chassis.
 */
public final class ReservedPorts {
  /** An unknown port of the chassis in {@link Field#CHASSIS}. */
  public static final int SOMEWHERE = 0x7fff;

  /** All ports of the switch. */
  public static final int FLOOD = 0x8000;

  /** The ports of the switch that take frames for unknown addresses. */
  public static final int UNKNOWN = 0x8001;

  /** The port that has the packet's next hop. The chassis that receives the packet finds it. */
  public static final int NEXTHOP = 0x8002;

  /**
   * The ports that get IP multicast for the packet's destination, in switches that know the members
   * of groups.
   */
  public static final int MEMBERS = 0x8003;

  /** The ports that get the reports of other ports about their multicast groups. */
  public static final int REPORTS = 0x8004;

  /** The flows of a chassis that find unknown connections for gateways. */
  public static final int RECOVERY = 0x8005;

  /**
   * In {@link Field#CHASSIS}: all chassis that have ports of the packet's group. No chassis has
   * this key.
   */
  public static final int EVERYWHERE = 0;

  /**
   * The VTEPs of EVPN, also in {@link Field#INPORT}. The 15 bits that Geneve carries of it are no
   * port's key.
   */
  public static final int VTEPS = 0xffff;

  /** In {@link Field#CHASSIS}: the VTEPs of EVPN. No chassis has this key. */
  public static final int VTEP_CHASSIS = 0x3fff;

  private ReservedPorts() {}
}
