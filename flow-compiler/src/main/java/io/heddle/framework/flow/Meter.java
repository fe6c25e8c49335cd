package io.heddle.framework.flow;

import java.util.Arrays;
import java.util.Optional;

/**
 * Kinds of meters that limit the packets which a switch sends to the controller. Each switch
 * applies them by itself. A flood that exceeds one meter affects no other. So each protocol has its
 * own kind, and packets that networks depend on do not share a meter with packets that any tenant
 * can send at will. A switch has many meters of each kind, the shares, so that a flood at one port
 * does not affect other ports.
 */
public enum Meter {
  ICMPV4_ERRORS(1, 100, 100),
  ICMPV6_ERRORS(2, 100, 100),
  TCP_RESETS(3, 100, 100),
  RESOLVE_IPV4(4, 200, 200),
  RESOLVE_IPV6(5, 200, 200),
  HEARD_ARP(6, 100, 200),
  HEARD_ND(7, 100, 200),
  ROUTER_SOLICITATIONS(8, 50, 100),
  BFD(9, 200, 200),
  NEIGHBOUR_ADVERTISEMENTS(10, 50, 100),
  TUNNEL_PROBES(11, 100, 200),
  OTHER_SENDERS(12, 5, 20),
  REJECTIONS(13, 50, 100),
  LOGS(14, 100, 200),
  QUOTED_ADDRESSES(15, 100, 100),
  DHCP(16, 10, 20),
  DNS(17, 1_000, 1_000),
  SERVICE_CHECKS(18, 200, 200),
  EMPTY_SERVICES(19, 5, 10),
  MULTICAST_GROUPS(20, 20, 100),
  ARRIVALS(21, 5, 20),
  SHARED_ADDRESSES(22, 5, 20),
  DNS_BYPASS(23, 1_000, 1_000),
  /** Searches for connections, which go to other hosts and not to the controller. */
  SEARCHES(24, 1_000, 1_000);

  /**
   * Number of shares of each kind, including {@link #SHARED}. Together they take a quarter of the
   * 262,144 meters that Open vSwitch offers. Two ports rarely have the same share.
   */
  public static final int SHARES = 2048;

  /** The share for packets that belong to no port. */
  public static final int SHARED = 0;

  /** Distance between the IDs of two shares; more than the number of kinds. */
  private static final int SPACING = 32;

  /** The first ID of meters that rows define. Linux accepts IDs up to 200,000. */
  private static final int ROWS = SHARES * SPACING;

  /** The number of IDs for meters that several access rules share. */
  private static final int COMMON = 1 << 15;

  /** The number of IDs for meters of single access rules. */
  private static final int SINGLE = 1 << 15;

  /** The first ID of meters that limit the traffic of a switch. */
  private static final int QOS = ROWS + COMMON + SINGLE;

  private final int id;
  private final int rate;
  private final int burst;

  Meter(int id, int rate, int burst) {
    this.id = id;
    this.rate = rate;
    this.burst = burst;
  }

  /** The ID of a share on the switch. It never changes, because flows contain it. */
  public int id(int share) {
    return share * SPACING + id;
  }

  /**
   * The kind of the meter with this ID; empty if a row defines the meter or the ID is not in use.
   */
  public static Optional<Meter> of(int id) {
    return Arrays.stream(values())
        .filter(meter -> !defined(id) && meter.id == Math.floorMod(id, SPACING))
        .findFirst();
  }

  /** The limit of one share. */
  public Limit limit(int share) {
    return new Limit(id(share), Limit.Unit.PACKETS, rate, burst);
  }

  /**
   * The ID of the meter that a row defines.
   *
   * @param key the row's meter_key
   */
  public static int ofRow(int key) {
    return ROWS + Math.floorMod(key, COMMON);
  }

  /**
   * The ID of an access rule's own meter.
   *
   * @param key the rule's acl_key
   */
  public static int ofRule(int key) {
    return ROWS + COMMON + Math.floorMod(key, SINGLE);
  }

  /** Whether a row defines the meter with this ID. */
  public static boolean defined(int id) {
    return id >= ROWS;
  }

  /**
   * The ID of the meter that limits the packets of a Qos row.
   *
   * @param key the row's qos_key, less than 65536
   */
  public static int ofQos(int key) {
    return QOS + key;
  }

  /** The ID of the meter that paces the announcements of a gateway with many ports. */
  public static int ofAnnouncements() {
    return ofQos(1 << Short.SIZE);
  }

  /**
   * The ID of a meter that limits samples.
   *
   * @param number from 0, less than 64
   */
  public static int ofSamples(int number) {
    return ofAnnouncements() + 1 + number;
  }

  /**
   * The ID of a meter that limits the copies for a capture, which has one for each unit.
   *
   * @param key the row's capture_key
   */
  public static int ofCapture(int key, Limit.Unit unit) {
    return ofSamples(Long.SIZE) + key * Limit.Unit.values().length + unit.ordinal();
  }

  /** Whether the meter with this ID limits samples. */
  public static boolean limitsSamples(int id) {
    return id >= ofSamples(0) && id < ofSamples(Long.SIZE);
  }

  /**
   * Returns the share of a port, or of a whole datapath if the port is 0. It depends only on their
   * keys.
   */
  public static int share(long datapath, long port) {
    return 1 + (int) Math.floorMod(31 * datapath + port, SHARES - 1L);
  }

  /** The limit of each share, in packets per second. */
  public int rate() {
    return rate;
  }

  /** Number of packets that pass at once after a pause. */
  public int burst() {
    return burst;
  }
}
