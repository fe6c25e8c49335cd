package io.heddle.model.bgp;

import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.Optional;
import java.util.OptionalInt;

/** A route of EVPN over VXLAN (RFC 7432 section 7, RFC 8365), whose labels are VNIs. */
public sealed interface EvpnNlri extends Nlri {
  /** Keeps the routes of different senders apart (RFC 4364 section 4.2). */
  long distinguisher();

  /** The Ethernet tag; 0 unless several networks share a route target. */
  long tag();

  @Override
  default AddressFamily family() {
    return AddressFamily.EVPN;
  }

  @Override
  default Optional<Prefix> subnet() {
    return Optional.empty();
  }

  /**
   * Type 2: a machine behind a VTEP.
   *
   * @param routedVni the VNI for packets that are routed to the IP address (RFC 9135)
   */
  record Machine(
      long distinguisher,
      long tag,
      Address mac,
      Optional<Address> ip,
      int vni,
      OptionalInt routedVni)
      implements EvpnNlri {
    @Override
    public Nlri key() {
      return new Machine(distinguisher, tag, mac, ip, 0, OptionalInt.empty());
    }

    @Override
    public Optional<Prefix> subject() {
      return ip.map(Prefix::host);
    }

    @Override
    public String toString() {
      return text(2, mac + ip.map(address -> " " + address).orElse(""), vni, distinguisher, tag);
    }
  }

  /** Type 3: a VTEP that wants the flooded frames. Its VNI is in {@link Attributes#tunnel}. */
  record Floods(long distinguisher, long tag, Address origin) implements EvpnNlri {
    /** The type of tunnel with which senders copy floods themselves (RFC 6514 section 5). */
    public static final int INGRESS_REPLICATION = 6;

    @Override
    public Optional<Prefix> subject() {
      return Optional.of(Prefix.host(origin));
    }

    @Override
    public String toString() {
      return text(3, origin.toString(), 0, distinguisher, tag);
    }
  }

  /**
   * Type 5: an IP network behind a VTEP (RFC 9136).
   *
   * @param indirect whether it names a gateway or an Ethernet segment, which another route locates
   */
  record Network(long distinguisher, long tag, Prefix prefix, int vni, boolean indirect)
      implements EvpnNlri {
    @Override
    public Nlri key() {
      return new Network(distinguisher, tag, prefix, 0, false);
    }

    @Override
    public Optional<Prefix> subnet() {
      return Optional.of(prefix);
    }

    @Override
    public String toString() {
      return text(5, prefix.toString(), vni, distinguisher, tag);
    }
  }

  /**
   * Returns the distinguisher of a host's routes in one VNI: "ADDRESS:VNI" as RFC 7432 recommends,
   * or "KEY:VNI" if these do not fit.
   */
  static long distinguisher(Address vtep, int chassisKey, int vni) {
    return vtep.isIpv4() && vni <= 0xffff
        ? 1L << 48 | vtep.low() << 16 | vni
        : (long) chassisKey << 32 | vni;
  }

  private static String text(int type, String what, int vni, long distinguisher, long tag) {
    var sender = EvpnCommunities.text((int) (distinguisher >>> 48), distinguisher);
    return "type %d %s%s%s rd %s"
        .formatted(
            type, what, vni == 0 ? "" : " vni " + vni, tag == 0 ? "" : " tag " + tag, sender);
  }
}
