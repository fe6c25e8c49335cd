package io.heddle.model.schema;

import io.heddle.model.net.PortAddresses;
import io.heddle.runtime.Sha256;
import io.heddle.v1.EffectProto;
import io.heddle.v1.SnapshotProto;
import io.heddle.v1.TransactionProto;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;

/**
 * The format version that a build of Heddle supports. It allows rolling updates: members of two
 * versions can run one cluster, because the newer ones use no feature that the older ones lack.
 * Every change of log entries, of the results of {@code StateMachine} or of snapshots raises {@link
 * #VERSION}, and takes effect only when {@link #of} returns that version, that is, when all members
 * support it.
 *
 * @param version the newest format version that the build supports
 * @param schema a fingerprint of its rows and messages; all builds of one version have the same
 */
public record FormatVersion(int version, String schema) {
  /** The format version of this build. */
  public static final int VERSION = 11;

  /** The UUID of the {@link io.heddle.v1.ClusterVersion} row in a new store. */
  public static final UUID ROW =
      UUID.nameUUIDFromBytes("ClusterVersion".getBytes(StandardCharsets.UTF_8));

  /** From this version on, {@code starts_false} fields of new rows are explicitly false. */
  static final int STARTING_FALSE = 2;

  /** From this version on, log entries contain state deltas in addition to transactions. */
  public static final int EFFECTS = 3;

  /** From this version on, Heddle can be configured to connect to a host by TLS. */
  public static final int ENCRYPTED_TARGETS = 4;

  /**
   * From this version on, the rows that an OVSDB transaction may select and compare are limited.
   */
  public static final int BOUNDED_SEARCHES = 4;

  /**
   * From this version on, hosts report the data for OVN's southbound database, and clients can
   * write to it.
   */
  public static final int SOUTHBOUND = 5;

  /** From this version on, chassis have {@code datapath_capabilities}. */
  public static final int DATAPATH_CAPABILITIES = 6;

  /** From this version on, all chassis return probes of tunnels. */
  public static final int TUNNEL_PROBES = 6;

  /** From this version on, all chassis return the packets by which hosts watch gateways. */
  public static final int GATEWAYS = 6;

  /** From this version on, port bindings have {@code attached_mac}. */
  public static final int ATTACHED_MAC = 6;

  /** From this version on, port bindings have {@code seen_mac}. */
  public static final int SEEN_MAC = 6;

  /** The first version that has the tables and columns that OVN 26.03 added. */
  public static final int OVN_26_03 = 6;

  /** From this version on, port bindings have {@code arrival}. */
  public static final int ARRIVALS = 6;

  /** The first version that has {@link io.heddle.v1.ServiceMonitor} rows. */
  public static final int HEALTH_CHECKS = 6;

  /** The first version that has {@link io.heddle.v1.RoleGeneration} rows. */
  public static final int ROLE_GENERATIONS = 6;

  /**
   * From this version on, addresses may be written in every form that OVN accepts, and are
   * allocated in the same way as by OVN.
   */
  public static final int OVN_SPELLING = 6;

  /** From this version on, port bindings have a connection tracking zone. */
  public static final int ZONES = 6;

  /** From this version on, {@code requested-tnl-key} is supported. */
  public static final int REQUESTED_KEYS = 6;

  /** From this version on, router ports show their gateway in {@code status}. */
  public static final int HOSTING_CHASSIS = 6;

  /** The first version that has {@link io.heddle.v1.ControllerEvent} rows. */
  public static final int CONTROLLER_EVENTS = 6;

  /** The first version that has {@link io.heddle.v1.IgmpGroup} rows. */
  public static final int MULTICAST_GROUPS = 6;

  /** The first version that has {@link io.heddle.v1.SharedTunnel} rows. */
  public static final int SHARED_TUNNELS = 6;

  /** The first version that has {@link io.heddle.v1.MirrorPort} rows. */
  public static final int MIRRORS = 6;

  /** From this version on, a row can be deleted in the same transaction as rows that need it. */
  public static final int COMMON_DELETION = 6;

  /** From this version on, switches get subnets from {@code subnet_pool}. */
  public static final int SUBNET_POOLS = 6;

  /** From this version on, rows may contain MAC addresses that begin with 0a:fe or 0a:ff. */
  public static final int ALL_MACS = 7;

  /** From this version on, {@code ovn-sbctl set-connection} is accepted. */
  public static final int LISTENERS = 6;

  /** From this version on, a port loses the tag that it requested when the request is removed. */
  public static final int ENDING_TAGS = 6;

  /** The first version after that of release 0.2.0, which is 6. */
  public static final int AFTER_0_2 = 7;

  /** From this version on, valid parts of rows keep {@link RestrictingValues}. */
  static final int RESTRICTING_VALUES = 7;

  /** From this version on, {@code external_ids} and lists of references have higher limits. */
  public static final int LARGE_FIELDS = 7;

  /** From this version on, port bindings have {@code iface_id_ver}. */
  public static final int INTERFACE_VERSIONS = 7;

  /** From this version on, the southbound database keeps its tables Connection and SSL. */
  public static final int STORED_LISTENERS = 7;

  /** From this version on, clients of the southbound database can write remote chassis. */
  public static final int REMOTE_CHASSIS = 7;

  /**
   * From this version on, snapshots have a history, and transactions can have an owner, need a
   * confirmation and roll commits back.
   */
  public static final int HISTORY = 7;

  /** The first version that has {@link io.heddle.v1.BgpPeer} rows and learned routes. */
  public static final int BGP = 7;

  /**
   * From this version on, members confirm the packet-ins that they answer, and report which hosts
   * they can serve.
   */
  public static final int DEPUTIES = 8;

  /** From this version on, BFD watches the exits of routers with BGP, and hosts can be drained. */
  public static final int WATCHED_EXITS = 8;

  /** From this version on, clients of the southbound database can bind ports of type remote. */
  public static final int REMOTE_BINDINGS = 8;

  /** From this version on, EVPN counts moves between hosts, and adapts its routes to each VTEP. */
  public static final int EVPN_MOVES = 8;

  /** Members also learn the link-local groups of IPv6, and the groups in all physical networks. */
  public static final int ALL_MEMBERSHIPS = 8;

  /** From this version on, ACLs, port security, snooping and NAT drop more packets, as OVN does. */
  public static final int STRICT_FILTERS = 8;

  /** Routers give clients of services their own address only if replies would bypass them. */
  public static final int CLIENT_ADDRESSES = 8;

  /** From this version on, hosts can have one port for all tunnels of their own settings. */
  public static final int SHARED_PORTS = 8;

  /** From this version on, UDP and SCTP connections follow changes of NAT rules and back ends. */
  public static final int MOVING_CONNECTIONS = 8;

  /** The first version that has {@link io.heddle.v1.DomainSet} rows. */
  public static final int DOMAIN_SETS = 8;

  /** From this version on, a restore keeps the facts of the running cluster. */
  public static final int RESTORE_KEEPS_FACTS = 9;

  /** From this version on, snapshots and checkpoints contain a running hash of the history. */
  public static final int HISTORY_HASHES = 9;

  /** Hosts have tunnel flows only for their peers. Older members probe the tunnels to all hosts. */
  public static final int TUNNEL_PEERS = 9;

  /** From this version on, the division names the owners of all hosts. */
  public static final int EXPLICIT_OWNERS = 9;

  /**
   * From this version on, state deltas may change the addresses in use, and come from any member.
   */
  public static final int ALL_EFFECTS = 9;

  /** From this version on, new ports that link a switch with a router are up. */
  public static final int LINKS_START_UP = 9;

  /**
   * Bridges have controllers of type service. Older members would add others, and so empty them.
   */
  public static final int SERVICE_CONTROLLERS = 9;

  /** From this version on, there are ResolvedAlias rows. */
  public static final int DNS_ALIASES = 9;

  /** From this version on, the settings of a host can turn a capability of its datapath off. */
  public static final int CAPABILITIES_OFF = 9;

  /** From this version on, EvpnRoute rows show static MAC addresses. */
  public static final int EVPN_STICKY_MACS = 9;

  /** From this version on, the audit log has invitations, joins and revocations. */
  public static final int AUDITED_ACCESS = 9;

  /** From this version on, hosts drop the copies of long packets that make Linux send an error. */
  public static final int KERNEL_ERRORS = 9;

  /** From this version on, a precondition can be about all rows with a value. */
  public static final int UNCHANGED_ROWS = 9;

  /** From this version on, a transaction can ask for higher limits. */
  public static final int LARGE_TRANSACTIONS = 10;

  /** From this version on, all members check a transaction that must keep observed connections. */
  public static final int KEEP_OBSERVED = 10;

  /** From this version on, one invitation can admit many hosts. */
  public static final int SHARED_INVITATIONS = 9;

  /** From this version on, all members renew the certificate of a client with '@' in its name. */
  public static final int MAIL_NAMES = 9;

  /** From this version on, the cluster can replace its authority. */
  public static final int AUTHORITY_CHANGES = 9;

  /** From this version on, all members know the tenant networks and VMs of Kubernetes. */
  public static final int KUBERNETES_TENANTS = 9;

  /** From this version on, an address with an overlong part is only an invalid value. */
  public static final int OVERLONG_ADDRESSES = 9;

  /** From this version on, the southbound database shows no chassis for ports on each host. */
  public static final int UNBOUND_LOCAL_PORTS = 9;

  /** From this version on, probes find the MTU of a host that reports none. */
  public static final int PROBED_MTU = 10;

  /**
   * From this version on, packets have marks by which a host asks the other end of a connection.
   */
  public static final int TUNNEL_MARKS = 10;

  /** From this version on, gateways watch each other in each of their provider networks. */
  public static final int GATEWAY_LINKS = 10;

  /** From this version on, router ports without a gateway leave a host that has failed. */
  public static final int DESIGNATED_FAILOVER = 10;

  /** From this version on, gateways hand over in stages, and ask for unknown connections. */
  public static final int GATEWAY_HANDOVER = 10;

  /** From this version on, the hash that members compare covers the values of all rows. */
  public static final int ROW_DIGESTS = 10;

  /** From this version on, a chassis has the version of heddle-join and the state of its copy. */
  public static final int HOST_SOFTWARE = 10;

  /** From this version on, log entries record refusals, or digests of their changes. */
  public static final int RECORDED_OUTCOMES = 10;

  /** From this version on, a router port that waits gets the first address when it is released. */
  public static final int WAITING_GATEWAYS = 10;

  /** The oldest cluster version that this build can join. */
  public static final int OLDEST = 1;

  public static final FormatVersion OWN = new FormatVersion(VERSION, fingerprint());

  /** Returns the format version of the cluster, which all members support. */
  public static int of(AllRows snapshot) {
    return snapshot.formatVersion();
  }

  /** Returns whether rows of a format version may contain a unicast MAC address (48 bits). */
  public static boolean allowsMac(int formatVersion, long mac) {
    return formatVersion >= ALL_MACS || !PortAddresses.standsForNextHop(mac);
  }

  /** Returns the reason why this build cannot join a cluster of that version, if there is one. */
  public Optional<String> refuses(int cluster) {
    if (cluster > version) {
      return Optional.of(
          "its format version is %d, but this Heddle supports only versions up to %d: install a newer release"
              .formatted(cluster, version));
    }
    return cluster < OLDEST
        ? Optional.of(
            "its format version is %d, but this Heddle supports only versions from %d: update to an older release first"
                .formatted(cluster, OLDEST))
        : Optional.empty();
  }

  /** Returns the reason why members with these builds cannot be in one cluster, if there is one. */
  public Optional<String> refuses(FormatVersion other) {
    return other.version == version && !other.schema.equals(schema)
        ? Optional.of(
            "its schema differs although both have format version %d: at least one of the two builds is not a release"
                .formatted(version))
        : Optional.empty();
  }

  /** Hashes the descriptors, which contain no comments. */
  private static String fingerprint() {
    var digest = Sha256.create();
    Schema.rows().kinds().stream()
        .map(kind -> kind.descriptor().getFile())
        .distinct()
        .sorted(Comparator.comparing(file -> file.getFullName()))
        .forEach(file -> digest.update(file.toProto().toByteArray()));
    digest.update(TransactionProto.getDescriptor().toProto().toByteArray());
    digest.update(SnapshotProto.getDescriptor().toProto().toByteArray());
    digest.update(EffectProto.getDescriptor().toProto().toByteArray());
    return HexFormat.of().formatHex(digest.digest(), 0, Long.BYTES);
  }
}
