package io.heddle.model.host;

import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.model.schema.RowSource;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Encap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * Maximum packet sizes in bytes, including the IP header. The underlay, which carries the tunnels,
 * has its own MTU, and the tunnel headers reduce what is left for the packets inside.
 */
public final class Mtu {
  /** Default MTU of an underlay (RFC 894). */
  public static final int USUAL_UNDERLAY = 1500;

  /**
   * Smallest MTU accepted for an underlay. Every IPv4 host accepts packets of this size (RFC 791),
   * so a smaller value is a mistake.
   */
  public static final int LEAST_UNDERLAY = 576;

  /** Minimum MTU of IPv4 links (RFC 791). */
  public static final int LEAST_IPV4 = 68;

  /** Minimum MTU of IPv6 links (RFC 8200 section 5). */
  public static final int LEAST_IPV6 = 1280;

  public static final int LARGEST = 0xffff;

  /** Length of an Ethernet header without a VLAN tag. */
  public static final int ETHERNET = 14;

  /** The option of {@link Encap} that contains the MTU of its underlay. */
  public static final String OPTION = "mtu";

  /** The option with the MTU that probes have found. It counts only without {@link #OPTION}. */
  public static final String PROBED = "mtu_probed";

  private static final int IPV4 = 20;
  private static final int IPV6 = 40;

  /**
   * ESP in transport mode with AES-GCM (RFC 4106) adds at most 37 bytes, and UDP for the traversal
   * of NAT (RFC 3948) 8. OpenShift reserves the same even number.
   */
  private static final int ESP = 46;

  private Mtu() {}

  /**
   * The settings of the whole network that make tunnel packets longer.
   *
   * @param wanted what all hosts should use instead of their own encapsulation, or also use while
   *     the network changes to it
   */
  public record Headers(Optional<TunnelProtocol> wanted, boolean encrypted) {}

  /** Returns the MTU of an encapsulation's underlay. */
  public static int underlay(Encap encap) {
    var text = encap.getOptionsOrDefault(isProbed(encap) ? PROBED : OPTION, "");
    return within(text, LEAST_UNDERLAY).orElse(USUAL_UNDERLAY);
  }

  /** Returns whether probes decide the MTU of an encapsulation, because its host reports none. */
  public static boolean isProbed(Encap encap) {
    return !encap.containsOptions(OPTION);
  }

  /** Returns the MTU inside tunnels to an encapsulation. */
  public static int carried(Encap encap, Headers headers) {
    int outer = (encap.getIp().contains(":") ? IPV6 : IPV4) + (headers.encrypted() ? ESP : 0);
    int own = TunnelType.required(encap.getType()).header();
    int header = Math.max(own, headers.wanted().map(wanted -> wanted.type().header()).orElse(0));
    return underlay(encap) - outer - header - ETHERNET;
  }

  /** The same without the result of probes, for the paths to ends that return none. */
  public static int unprobed(Encap encap, Headers headers) {
    return carried(encap.toBuilder().removeOptions(PROBED).build(), headers);
  }

  /**
   * Returns whether an encapsulation limits the MTU. A remote chassis does so only by the option.
   */
  public static boolean limits(Encap encap, RowSource rows) {
    return encap.containsOptions(OPTION)
        || !RemoteChassis.is(UUID.fromString(encap.getChassis()), rows);
  }

  /** Returns the MTU that fits between all chassis. Empty if there are no tunnels. */
  public static OptionalInt carried(Snapshot snapshot) {
    var headers = TunnelPlan.of(snapshot).headers();
    boolean known = snapshot.values(Encap.class).allMatch(encap -> limits(encap, snapshot));
    return snapshot
        .values(Encap.class)
        .filter(encap -> limits(encap, snapshot))
        .mapToInt(encap -> known ? carried(encap, headers) : unprobed(encap, headers))
        .min();
  }

  /**
   * Returns the MTU of the tunnels of a chassis, the smallest of all its encapsulations. The
   * smaller one of two chassis applies between them.
   */
  public static OptionalInt carried(Snapshot snapshot, UUID chassis) {
    return carried(snapshot, chassis, TunnelPlan.of(snapshot).headers());
  }

  /** The same, for callers that ask about many chassis. */
  public static OptionalInt carried(Snapshot snapshot, UUID chassis, Headers headers) {
    return snapshot
        .values(Encap.class, "chassis", chassis.toString())
        .mapToInt(encap -> carried(encap, headers))
        .min();
  }

  /** Parses an MTU; empty if the text is not a number or outside the limits. */
  public static OptionalInt within(String text, int least) {
    if (text.isEmpty() || !text.matches("[1-9][0-9]{0,4}")) {
      return OptionalInt.empty();
    }
    int mtu = Integer.parseInt(text);
    return mtu >= least && mtu <= LARGEST ? OptionalInt.of(mtu) : OptionalInt.empty();
  }
}
