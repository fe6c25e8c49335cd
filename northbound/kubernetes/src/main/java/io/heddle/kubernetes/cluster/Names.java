package io.heddle.kubernetes.cluster;

import com.google.common.hash.Hashing;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Column;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/** The names and UUIDs of rows. Each follows from the object that the row is for. */
public final class Names {
  public static final String ROUTER = "k8s.router";

  /** The port group of all pods. */
  public static final String PODS = KubernetesMarks.PODS;

  /** The port group of all nodes. */
  public static final String NODES = KubernetesMarks.NODES;

  private static final int LONGEST = Column.DEFAULT_MAX_LENGTH;
  private static final int HASH_DIGITS = 64;
  private static final long IPV4_MACS = 0x0a58L;

  private Names() {}

  /** Derives a UUID of version 8 (RFC 9562), which no random UUID equals. */
  public static UUID uuid(String key) {
    var hash = ByteBuffer.wrap(Hashing.sha256().hashString(key, StandardCharsets.UTF_8).asBytes());
    return new UUID((hash.getLong() & ~0xf000L) | 0x8000L, (hash.getLong() >>> 2) | Long.MIN_VALUE);
  }

  /** Returns a name that matches can use for a port group or address set. */
  public static String identifier(UUID uuid) {
    return "k8s_" + uuid.toString().replace("-", "");
  }

  /** Shortens a name that is too long for a row. {@code heddle-cni} does the same. */
  public static String fit(String name) {
    return name.length() <= LONGEST
        ? name
        : name.substring(0, LONGEST - HASH_DIGITS - 1)
            + "~"
            + Hashing.sha256().hashString(name, StandardCharsets.UTF_8);
  }

  public static String podPort(ObjectId pod) {
    return fit(pod.path());
  }

  /** The name of the port of another interface than that with the default route. */
  public static String podPort(ObjectId pod, String interfaceName) {
    return fit(pod.path() + "/" + interfaceName);
  }

  /** A pod's successor gets another port, and so none of its connections. */
  public static UUID podPortUuid(ObjectId id, Pod pod) {
    return podPortUuid(id, pod.sandboxUid());
  }

  public static UUID podPortUuid(ObjectId id, String sandboxUid) {
    return uuid(id + " " + sandboxUid);
  }

  public static UUID signpostUuid(ObjectId id, String sandboxUid) {
    return uuid("signpost " + podPortUuid(id, sandboxUid));
  }

  public static UUID tenantPortUuid(ObjectId id, Pod pod, String interfaceName, String network) {
    return uuid(podPortUuid(id, pod) + " " + interfaceName + " " + network);
  }

  /** The UUID of a further interface's port outside tenant networks. */
  public static UUID furtherPortUuid(ObjectId id, Pod pod, String interfaceName) {
    return uuid(podPortUuid(id, pod) + " " + interfaceName);
  }

  /** No pod has such a name, because the names of namespaces have no dots. */
  public static String nodePort(String node) {
    return fit("k8s.node/" + node);
  }

  public static String routerPort(String node) {
    return fit("k8s.router/" + node);
  }

  public static UUID routerPortUuid(String node) {
    return uuid("router port " + node);
  }

  public static UUID nodeSwitch(String node) {
    return uuid("switch " + node);
  }

  /** An address keeps its MAC address from one pod to the next, so no cached entry is wrong. */
  public static String mac(Address ip) {
    long prefix = ip.isIpv4() ? IPV4_MACS : 0x0a59L;
    long suffix = (ip.low() ^ ((long) Long.hashCode(ip.high()) << Short.SIZE)) & 0xffff_ffffL;
    return Address.mac((prefix << Integer.SIZE) | suffix).toString();
  }

  /**
   * The MAC address for a fixed address. Users choose it, and with {@link #mac} an IPv6 address
   * could get that of a gateway or of any pod.
   */
  public static Address fixedMac(Address ip) {
    if (ip.isIpv4()) {
      return Address.mac((IPV4_MACS << Integer.SIZE) | ip.low());
    }
    return hashedMac(ip.toString());
  }

  public static Address hashedMac(String key) {
    var hash = Hashing.sha256().hashString(key, StandardCharsets.UTF_8).asBytes();
    return Address.mac(0x0e00_0000_0000L | (ByteBuffer.wrap(hash).getLong() >>> 24));
  }

  /** Returns "MAC IP…", as ports have it. */
  public static String addresses(List<Address> ips) {
    return addresses(mac(ips.get(0)), ips);
  }

  public static String addresses(String mac, List<Address> ips) {
    var text = new StringBuilder(mac);
    ips.forEach(ip -> text.append(' ').append(ip));
    return text.toString();
  }
}
