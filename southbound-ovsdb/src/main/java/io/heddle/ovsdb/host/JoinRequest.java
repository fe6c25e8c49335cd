package io.heddle.ovsdb.host;

import io.heddle.model.host.Mtu;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.BridgeMappings;
import io.heddle.model.net.TunnelType;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Schema;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * The host's settings in Open_vSwitch.external_ids, with the keys that ovn-controller(8) reads. An
 * invalid key does not affect the others.
 *
 * @param systemId name of the chassis; empty if the host has no valid one
 * @param encap how other hosts reach this one; empty if the host has no valid settings for it
 * @param invalidOptions encap options with an invalid value, whose last valid value is kept
 * @param localIp whether the host's tunnel packets have {@link Encapsulation#ip} as source;
 *     otherwise the host's routes choose the source
 * @param tunnelPorts empty if the host has no valid setting for them
 * @param bridge name of the integration bridge
 * @param datapathType requested datapath type
 * @param bridgeMappings the bridges of the host's physical networks
 * @param faults problems of the settings, worded for operators
 */
public record JoinRequest(
    Optional<String> systemId,
    String hostname,
    Optional<Encapsulation> encap,
    Set<String> invalidOptions,
    boolean localIp,
    Optional<TunnelPorts> tunnelPorts,
    Optional<String> bridge,
    Optional<String> datapathType,
    BridgeMappings bridgeMappings,
    List<String> faults) {
  /** Maximum length of a network device's name, without the terminating zero (IFNAMSIZ - 1). */
  private static final int DEVICE_NAME_LENGTH = 15;

  private static final List<String> TUNNEL_TYPES =
      Arrays.stream(TunnelType.values()).map(TunnelType::toString).toList();

  /** Keys of {@code Encap.options} and of a tunnel interface's options. */
  static final String CSUM = DerivedIndexes.CHECKSUMS;

  static final String TOS = "tos";

  /**
   * A host's tunnel endpoint.
   *
   * @param types one or more {@link TunnelType}s, in their order
   * @param ip in canonical form
   * @param csum whether senders should set UDP checksums
   * @param tos as Open vSwitch reads it, see {@link TypeOfService}; empty for the tunnel's default
   * @param mtu MTU of the underlay in bytes, for IP packets; empty if not set
   */
  public record Encapsulation(
      List<String> types, String ip, boolean csum, Optional<String> tos, OptionalInt mtu) {}

  public static JoinRequest of(OpenVSwitch row) {
    var faults = new ArrayList<String>();
    var invalid = new HashSet<String>();
    var ids = row.externalIds();
    return new JoinRequest(
        systemId(ids, faults),
        hostname(ids, faults),
        encapsulation(ids, faults, invalid),
        Set.copyOf(invalid),
        localIp(ids, faults),
        tunnelPorts(ids, faults),
        bridge(ids, faults),
        datapathType(row, faults),
        bridgeMappings(ids, faults),
        List.copyOf(faults));
  }

  private static BridgeMappings bridgeMappings(Map<String, String> ids, List<String> faults) {
    var mappings = BridgeMappings.parse(ids.getOrDefault(BridgeMappings.KEY, ""));
    faults.addAll(mappings.faults());
    return mappings;
  }

  private static Optional<String> systemId(Map<String, String> ids, List<String> faults) {
    var id = Optional.ofNullable(ids.get("system-id")).filter(i -> !i.isEmpty());
    if (id.isEmpty()) {
      faults.add("external_ids:system-id is not set; set it to the name of the chassis");
      return Optional.empty();
    }
    var fault = HostText.nameFault(column("name"), id.get());
    fault.ifPresent(why -> faults.add("external_ids:system-id " + why + "; correct it"));
    return fault.isPresent() ? Optional.empty() : id;
  }

  private static String hostname(Map<String, String> ids, List<String> faults) {
    var hostname = ids.getOrDefault("hostname", "");
    var fault = HostText.nameFault(column("hostname"), hostname);
    fault.ifPresent(why -> faults.add("external_ids:hostname " + why + "; correct it"));
    return fault.isPresent() ? "" : hostname;
  }

  private static io.heddle.model.schema.Column column(String name) {
    return Schema.rows().kind(Chassis.class).column(name);
  }

  private static Optional<Encapsulation> encapsulation(
      Map<String, String> ids, List<String> faults, Set<String> invalid) {
    var types = types(ids, faults);
    var ip = ip(ids, faults);
    var csum = csum(ids, faults, invalid);
    var tos = tos(ids, faults, invalid);
    var mtu = mtu(ids, faults, invalid);
    return types.isEmpty() || ip.isEmpty()
        ? Optional.empty()
        : Optional.of(new Encapsulation(types, ip.get(), csum, tos, mtu));
  }

  private static List<String> types(Map<String, String> ids, List<String> faults) {
    var text = ids.getOrDefault("ovn-encap-type", "");
    if (text.replace(',', ' ').isBlank()) {
      faults.add(
          "external_ids:ovn-encap-type is not set, so the host gets no tunnels; set it to geneve");
      return List.of();
    }
    var asked = new TreeSet<>(words(text.toLowerCase(Locale.ROOT)));
    asked.stream()
        .filter(type -> !TUNNEL_TYPES.contains(type))
        .map(
            type ->
                "external_ids:ovn-encap-type: "
                    + HostText.quote(type)
                    + " is not one of "
                    + String.join(", ", TUNNEL_TYPES)
                    + "; correct it")
        .limit(TUNNEL_TYPES.size())
        .forEach(faults::add);
    return TUNNEL_TYPES.stream().filter(asked::contains).toList();
  }

  private static Optional<String> ip(Map<String, String> ids, List<String> faults) {
    var addresses = words(ids.getOrDefault("ovn-encap-ip", ""));
    if (addresses.isEmpty()) {
      faults.add(
          "external_ids:ovn-encap-ip is not set, so the host gets no tunnels; set its address");
      return Optional.empty();
    }
    var preferred = ids.getOrDefault("ovn-encap-ip-default", "").strip();
    boolean listed = addresses.contains(preferred);
    var used = listed ? preferred : addresses.get(0);
    if (addresses.size() > 1) {
      faults.add(
          "external_ids:ovn-encap-ip names several addresses; only "
              + (listed ? "ovn-encap-ip-default" : "the first")
              + " is used: "
              + HostText.quote(used)
              + "; remove the others");
    }
    var ip = usable(used);
    if (ip.isEmpty()) {
      faults.add(
          "external_ids:ovn-encap-ip: "
              + HostText.quote(used)
              + " is not the IP address of a host; correct it");
    }
    return ip;
  }

  /** Splits the text at commas. */
  private static List<String> words(String text) {
    return Arrays.stream(text.split(","))
        .map(String::strip)
        .filter(word -> !word.isEmpty())
        .toList();
  }

  /** Reads "True" too, which templates in Python write. */
  static Optional<Boolean> truth(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true" -> Optional.of(true);
      case "false" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  private static Optional<String> usable(String text) {
    return AddressText.address(text)
        .filter(ip -> !ip.isMulticast() && !ip.isZero())
        .map(Address::toString);
  }

  private static boolean csum(Map<String, String> ids, List<String> faults, Set<String> invalid) {
    var text = ids.getOrDefault("ovn-encap-csum", "true");
    var csum = truth(text);
    if (csum.isEmpty()) {
      invalid.add(CSUM);
      faults.add(
          "external_ids:ovn-encap-csum: "
              + HostText.quote(text)
              + " is neither true nor false; the last valid value applies, or true; correct it");
    }
    return csum.orElse(true);
  }

  private static Optional<String> tos(
      Map<String, String> ids, List<String> faults, Set<String> invalid) {
    var text = ids.getOrDefault("ovn-encap-tos", "");
    if (text.isEmpty() || text.equals("none")) {
      return Optional.empty();
    }
    var fault =
        HostText.fault(Schema.rows().kind(Encap.class).column("options"), text)
            .or(
                () ->
                    TypeOfService.isValid(text)
                        ? Optional.empty()
                        : Optional.of("is neither inherit nor a multiple of 4 from 0 to 252"));
    fault.ifPresent(
        why -> {
          invalid.add(TOS);
          faults.add(
              "external_ids:ovn-encap-tos: "
                  + HostText.quote(text)
                  + " "
                  + why
                  + "; the last valid value applies, or none; correct it");
        });
    return Optional.of(text).filter(t -> fault.isEmpty());
  }

  private static OptionalInt mtu(
      Map<String, String> ids, List<String> faults, Set<String> invalid) {
    var text = ids.getOrDefault("ovn-encap-mtu", "");
    var mtu = Mtu.within(text, Mtu.LEAST_UNDERLAY);
    if (!text.isEmpty() && mtu.isEmpty()) {
      invalid.add(Mtu.OPTION);
      faults.add(
          "external_ids:ovn-encap-mtu: %s is not %d to %d; the last valid value applies, or %d; correct it"
              .formatted(
                  HostText.quote(text), Mtu.LEAST_UNDERLAY, Mtu.LARGEST, Mtu.USUAL_UNDERLAY));
    }
    return mtu;
  }

  private static boolean localIp(Map<String, String> ids, List<String> faults) {
    var text = ids.getOrDefault("ovn-set-local-ip", "true");
    var local = truth(text);
    if (local.isEmpty()) {
      faults.add(
          "external_ids:ovn-set-local-ip: "
              + HostText.quote(text)
              + " is neither true nor false; true applies; correct it");
    }
    return local.orElse(true);
  }

  private static Optional<TunnelPorts> tunnelPorts(Map<String, String> ids, List<String> faults) {
    var text = ids.getOrDefault("heddle-tunnel-ports", "");
    var ports = TunnelPorts.parse(text);
    if (!text.isEmpty() && ports.isEmpty()) {
      faults.add(
          "external_ids:heddle-tunnel-ports: %s is neither %s nor %s; the host keeps its ports; correct it"
              .formatted(HostText.quote(text), TunnelPorts.SHARED, TunnelPorts.PER_HOST));
    }
    return ports;
  }

  private static Optional<String> bridge(Map<String, String> ids, List<String> faults) {
    var name = ids.getOrDefault("ovn-bridge", "br-int");
    if (!name.matches("[!-~&&[^/]]{1," + DEVICE_NAME_LENGTH + "}") || name.matches("\\.{1,2}")) {
      faults.add(
          "external_ids:ovn-bridge: "
              + HostText.quote(name)
              + " is not a valid bridge name; correct it");
      return Optional.empty();
    }
    return Optional.of(name);
  }

  private static Optional<String> datapathType(OpenVSwitch row, List<String> faults) {
    var type = row.externalIds().getOrDefault("ovn-bridge-datapath-type", "");
    if (type.isEmpty()) {
      return Optional.empty();
    }
    // The list stays empty until Open vSwitch has run once.
    if (!row.datapathTypes().isEmpty() && !row.datapathTypes().contains(type)) {
      faults.add(
          "external_ids:ovn-bridge-datapath-type: this Open vSwitch has no datapath "
              + HostText.quote(type)
              + "; set another or install it");
      return Optional.empty();
    }
    return Optional.of(type);
  }
}
