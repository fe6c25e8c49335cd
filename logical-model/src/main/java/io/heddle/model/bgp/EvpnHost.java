package io.heddle.model.bgp;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings by which a host is a VTEP: keys of its {@code external_ids} as in ovn-controller(8),
 * which are copied to {@code Chassis.other_config}. One tunnel port leads to all other VTEPs.
 *
 * @param addresses its addresses for single VNIs, and under an empty key those for all others
 */
public record EvpnHost(int udpPort, Map<OptionalInt, List<Address>> addresses) {
  public static final String LOCAL_IP = "ovn-evpn-local-ip";
  public static final String UDP_PORTS = "ovn-evpn-vxlan-ports";

  /** The OpenFlow number of the port, between those of the tunnels to one and to all hosts. */
  public static final int OFPORT = 0xfd08;

  /** The first 16 bits of {@link #routerMac}, which is locally administered. */
  private static final long ROUTER_MACS = 0x0efb_0000_0000L;

  private static final Pattern ENTRY = Pattern.compile("(?:([0-9]{1,8})-)?([^-]+)");

  /** Invalid parts of the settings are ignored. */
  public static EvpnHost of(Chassis chassis) {
    var addresses = new HashMap<OptionalInt, List<Address>>();
    for (var text : words(chassis, LOCAL_IP)) {
      entry(text)
          .ifPresent(
              e ->
                  addresses
                      .computeIfAbsent(e.getKey(), vni -> new ArrayList<>())
                      .add(e.getValue()));
    }
    int port =
        words(chassis, UDP_PORTS).stream()
            .flatMap(text -> TunnelProtocol.parse("vxlan:" + text).stream())
            .findFirst()
            .map(TunnelProtocol::udpPort)
            .orElse(TunnelType.VXLAN.udpPort());
    return new EvpnHost(port, Map.copyOf(addresses));
  }

  /** The problems of the settings, worded for operators. */
  public static List<String> faults(Chassis chassis) {
    var faults = new ArrayList<String>();
    if (words(chassis, LOCAL_IP).stream().anyMatch(text -> entry(text).isEmpty())) {
      faults.add(
          "a part of " + LOCAL_IP + " is ignored; list addresses, each alone or as VNI-ADDRESS");
    }
    var used = List.of(String.valueOf(of(chassis).udpPort()));
    if (!used.containsAll(words(chassis, UDP_PORTS))) {
      faults.add("EVPN uses only UDP port " + used.get(0) + "; set one port in " + UDP_PORTS);
    }
    return faults;
  }

  /**
   * Returns the host's address in a VNI.
   *
   * @param tunnels the address of its other tunnels, which is the default and gives the IP version
   */
  public Address address(OptionalInt vni, Address tunnels) {
    return Stream.of(vni, OptionalInt.empty())
        .flatMap(key -> addresses.getOrDefault(key, List.of()).stream())
        .filter(address -> address.bits() == tunnels.bits())
        .findFirst()
        .orElse(tunnels);
  }

  /**
   * The MAC address to which other VTEPs send routed packets. Each host needs its own, because
   * Linux finds the VTEP by this address.
   */
  public static Address routerMac(Address vtep) {
    return Address.mac(ROUTER_MACS | (vtep.low() & 0xffff_ffffL));
  }

  private static Optional<Map.Entry<OptionalInt, Address>> entry(String text) {
    var parts = ENTRY.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    var vni =
        parts.group(1) == null
            ? OptionalInt.empty()
            : OptionalInt.of(Integer.parseInt(parts.group(1)));
    return AddressText.address(parts.group(2)).map(address -> Map.entry(vni, address));
  }

  private static List<String> words(Chassis chassis, String key) {
    return EvpnSwitch.words(chassis.getOtherConfigOrDefault(key, ""));
  }
}
