package io.heddle.kubernetes.rows;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.heddle.kubernetes.cluster.Attachment;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Uuids;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Puts a pod into a switch of another client, which must admit the pod's namespace. The switch
 * allocates the addresses, so the port stays disabled until they are known and secured.
 */
final class ForeignSwitch {
  /** The key in a switch's {@code external_ids} with the admitted namespaces, or "*". */
  static final String NAMESPACES = "k8s.heddle.io/namespaces";

  private static final Splitter WORDS =
      Splitter.on(CharMatcher.anyOf(",;").or(CharMatcher.whitespace())).omitEmptyStrings();

  private static final int IPV6_LENGTH = 64;

  private ForeignSwitch() {}

  /** Returns whether a change of the store can affect all pods in foreign switches. */
  static boolean dependsOn(Change change) {
    var row = change.after().or(change::before).orElseThrow();
    boolean relevant =
        row.value() instanceof LogicalSwitch
            || row.value() instanceof LogicalRouterPort
            || (row.value() instanceof LogicalSwitchPort port && port.getType().equals("router"));
    return relevant && !OwnedRows.isOwned(row);
  }

  /** Finds the switch that a pod names, or adds a fault. */
  static Optional<Row> find(ObjectId pod, String name, Snapshot snapshot, Part part) {
    var kind = Schema.rows().kind(LogicalSwitch.class);
    var admitting =
        Stream.concat(Uuids.parse(name).stream(), snapshot.named(kind, name).stream())
            .distinct()
            .flatMap(uuid -> snapshot.row(kind, uuid).stream())
            .filter(row -> admits(row.as(LogicalSwitch.class), pod.namespace()))
            .toList();
    String fault;
    if (admitting.isEmpty()) {
      fault =
          "no switch %s admits the namespace; add %s to the switch's external_ids:\"%s\""
              .formatted(Quoted.of(name), pod.namespace(), NAMESPACES);
    } else if (admitting.size() > 1) {
      fault = "several switches are called " + Quoted.of(name) + "; name one by its UUID";
    } else if (subnets(admitting.get(0)).isEmpty()) {
      fault = "switch " + Quoted.of(name) + " allocates no addresses; set its other_config:subnet";
    } else {
      return Optional.of(admitting.get(0));
    }
    part.faults().add(fault);
    return Optional.empty();
  }

  private static boolean admits(LogicalSwitch row, String namespace) {
    return WORDS
        .splitToStream(row.getExternalIdsOrDefault(NAMESPACES, ""))
        .anyMatch(word -> word.equals("*") || word.equalsIgnoreCase(namespace));
  }

  static List<Prefix> subnets(Row logicalSwitch) {
    var config = logicalSwitch.as(LogicalSwitch.class).getOtherConfigMap();
    var prefix = config.getOrDefault("ipv6_prefix", "");
    return Stream.of(
            config.getOrDefault("subnet", ""),
            prefix.contains("/") ? prefix : prefix + "/" + IPV6_LENGTH)
        .flatMap(text -> Cidrs.parse(text).stream())
        .toList();
  }

  /**
   * Returns the addresses of a pod's first port. A running pod needs its address again if its port
   * was lost.
   */
  static Optional<Attachment> connect(
      LogicalSwitchPort.Builder port, UUID uuid, Pod pod, Row logicalSwitch, Snapshot snapshot) {
    var running =
        pod.addresses().stream()
            .filter(
                ip ->
                    ip.isIpv4()
                        && subnets(logicalSwitch).stream().anyMatch(subnet -> subnet.contains(ip)))
            .limit(1)
            .toList();
    return request(
        port,
        uuid,
        Names.addresses("dynamic", running),
        routers(logicalSwitch, snapshot),
        logicalSwitch,
        snapshot);
  }

  /** The same for a further interface, which has no default route. */
  static Optional<Attachment> attach(
      LogicalSwitchPort.Builder port,
      UUID uuid,
      Optional<Address> mac,
      List<Address> ips,
      Row logicalSwitch,
      Snapshot snapshot) {
    if (ips.isEmpty()) {
      return request(
          port,
          uuid,
          mac.map(own -> own + " ").orElse("") + "dynamic",
          List.of(),
          logicalSwitch,
          snapshot);
    }
    var attachment =
        attachment(mac.orElse(Names.fixedMac(ips.get(0))), ips, List.of(), logicalSwitch);
    attachment.configure(port);
    return Optional.of(attachment);
  }

  static Stream<Address> addresses(LogicalRouterPort port) {
    return port.getNetworksList().stream()
        .flatMap(network -> Prefix.parse(network).stream())
        .map(prefix -> prefix.address());
  }

  private static Optional<Attachment> request(
      LogicalSwitchPort.Builder port,
      UUID uuid,
      String dynamic,
      List<Address> routers,
      Row logicalSwitch,
      Snapshot snapshot) {
    var given =
        snapshot
            .get(LogicalSwitchPort.class, uuid)
            .filter(stored -> stored.getLogicalSwitch().equals(port.getLogicalSwitch()))
            .flatMap(PortAddresses::given)
            .filter(known -> !known.ips().isEmpty())
            .map(
                known -> attachment(Address.mac(known.mac()), known.ips(), routers, logicalSwitch));
    given.ifPresentOrElse(attachment -> attachment.configure(port), () -> port.setEnabled(false));
    port.clearAddresses().addAddresses(dynamic);
    return given;
  }

  private static Attachment attachment(
      Address mac, List<Address> ips, List<Address> routers, Row logicalSwitch) {
    var subnets =
        ips.stream()
            .map(
                ip ->
                    subnets(logicalSwitch).stream()
                        .filter(subnet -> subnet.contains(ip))
                        .findFirst()
                        .orElse(Prefix.host(ip)))
            .toList();
    var gateways =
        subnets.stream()
            .flatMap(subnet -> routers.stream().filter(subnet::contains).limit(1))
            .toList();
    return new Attachment(mac.toString(), ips, subnets, gateways, List.of(), 0);
  }

  /** Returns the addresses of the routers in a switch, those of the oldest port first. */
  private static List<Address> routers(Row logicalSwitch, Snapshot snapshot) {
    return snapshot
        .values(LogicalSwitchPort.class, "logical_switch", logicalSwitch.uuid().toString())
        .filter(port -> port.getType().equals("router"))
        .map(port -> port.getOptionsOrDefault("router-port", ""))
        .flatMap(name -> snapshot.streamRows(LogicalRouterPort.class, "name", name))
        .sorted(Row.OLDEST_FIRST)
        .flatMap(row -> addresses(row.as(LogicalRouterPort.class)))
        .toList();
  }
}
