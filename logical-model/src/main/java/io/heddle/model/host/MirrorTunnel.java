package io.heddle.model.host;

import io.heddle.model.net.AddressText;
import io.heddle.v1.Mirror;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The tunnel by which hosts send the copies of a mirror to another machine (ovn-nb(5), Mirror).
 *
 * @param type the type of interface in Open vSwitch
 * @param options options of the interface (ovs-vswitchd.conf.db(5))
 */
public record MirrorTunnel(String type, Map<String, String> options) {
  /** Largest key of a GRE tunnel (RFC 2890). */
  private static final long GRE_KEY = 0xffff_ffffL;

  /** Largest index of an ERSPAN tunnel of type II. */
  private static final long ERSPAN_INDEX = 0xf_ffff;

  private static final String ERSPAN = "erspan";

  public MirrorTunnel {
    options = Map.copyOf(options);
  }

  /**
   * Returns the name of the mirror's interface on each host, which is also its {@code
   * external_ids:mirror-id}. Linux allows 15 characters.
   */
  public static String name(Mirror row) {
    return "mirror-" + row.getMirrorKey();
  }

  /** Returns whether the mirror's copies leave by a tunnel. */
  public static boolean isFor(Mirror row) {
    return row.getType().equals("gre") || row.getType().equals(ERSPAN);
  }

  /** Returns why the mirror has no tunnel although its type requires one. */
  public static Optional<String> fault(Mirror row) {
    var sink = AddressText.address(row.getSink());
    if (sink.isEmpty()) {
      return Optional.of("sink: \"" + row.getSink() + "\" is not an IP address; set one");
    }
    if (sink.get().isMulticast() || sink.get().isZero() || sink.get().isLoopback()) {
      return Optional.of(
          "sink: " + row.getSink() + " is not the address of another machine; set one");
    }
    long most = row.getType().equals(ERSPAN) ? ERSPAN_INDEX : GRE_KEY;
    return row.getIndex() < 0 || row.getIndex() > most
        ? Optional.of(
            "index: " + row.getIndex() + " is not possible; set a number from 0 to " + most)
        : Optional.empty();
  }

  /** The tunnel of a mirror; empty if it needs none or cannot have one. */
  public static Optional<MirrorTunnel> of(Mirror row) {
    if (!isFor(row) || fault(row).isPresent()) {
      return Optional.empty();
    }
    var sink = AddressText.address(row.getSink()).orElseThrow();
    var index = Long.toString(row.getIndex());
    var ip = sink.toString();
    // Copies may be longer than a packet in the network between the hosts.
    var common = Map.of("remote_ip", ip, "key", index, "df_default", "false");
    var type = (sink.isIpv6() ? "ip6" : "") + row.getType();
    if (!row.getType().equals(ERSPAN)) {
      return Optional.of(new MirrorTunnel(type, common));
    }
    var options = new HashMap<>(common);
    options.put("erspan_ver", "1");
    options.put("erspan_idx", index);
    return Optional.of(new MirrorTunnel(type, options));
  }
}
