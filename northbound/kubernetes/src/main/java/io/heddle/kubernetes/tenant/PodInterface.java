package io.heddle.kubernetes.tenant;

import io.heddle.kubernetes.cluster.Attachment;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Ports;
import io.heddle.kubernetes.object.AddressRange;
import io.heddle.kubernetes.object.AddressWish;
import io.heddle.kubernetes.object.InterfaceRecord;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.vm.GuestDhcp;
import io.heddle.kubernetes.vm.GuestRows;
import io.heddle.kubernetes.vm.Machines;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** One interface of a pod in a tenant network: its request, and what it has got. */
public final class PodInterface {

  private static final int ETHERNET_MTU = 1500;

  final ObjectId id;
  final Pod pod;
  final Tenant tenant;
  final String interfaceName;
  final AddressWish wish;
  final UUID uuid;

  /** The addresses of its stored port. */
  final Optional<PortAddresses.Known> stored;

  /** Its entry in the pod's annotation, which outlasts the loss of the store. */
  private final Optional<InterfaceRecord> recorded;

  /** Whether the pod asks for another network by now. */
  boolean redirected;

  Optional<TenantAddresses.Lease> lease = Optional.empty();

  /** Whether the lease is that of its claim. */
  boolean borrowed;

  Optional<Address> mac = Optional.empty();
  Optional<String> fault = Optional.empty();

  PodInterface(
      ObjectId id,
      Pod pod,
      Tenant tenant,
      String interfaceName,
      AddressWish wish,
      Snapshot snapshot) {
    this.id = id;
    this.pod = pod;
    this.tenant = tenant;
    this.interfaceName = interfaceName;
    this.wish = wish;
    this.uuid = Names.tenantPortUuid(id, pod, interfaceName, tenant.name());
    this.recorded = Optional.ofNullable(InterfaceRecord.of(pod).get(interfaceName));
    this.stored =
        snapshot
            .get(LogicalSwitchPort.class, uuid)
            .filter(one -> !Machines.isLeftOver(one, pod, snapshot))
            .flatMap(port -> PortAddresses.known(port).findFirst());
  }

  public UUID uuid() {
    return uuid;
  }

  public Tenant tenant() {
    return tenant;
  }

  public String interfaceName() {
    return interfaceName;
  }

  /** Whether the pod has this interface already, and so follows no other request. */
  public boolean hasStarted() {
    return stored.isPresent() || recorded.isPresent();
  }

  public String network() {
    return tenant.name();
  }

  public List<Address> ips() {
    return lease.filter(any -> fault.isEmpty()).map(TenantAddresses.Lease::ips).orElse(List.of());
  }

  /** Returns the port without its groups, or else adds a fault. */
  public Optional<LogicalSwitchPort.Builder> port(GuestDhcp dhcp, Part part) {
    if (fault.isPresent()) {
      part.faults().add("interface " + Quoted.of(interfaceName) + " " + fault.get());
      return Optional.empty();
    }
    if (redirected
        || wish.fault().isPresent()
        || !ips().containsAll(wish.ips())
        || (wish.mac().isPresent() && !wish.mac().equals(mac))) {
      part.faults()
          .add(
              "interface %s keeps its network and addresses; create the pod again to change them"
                  .formatted(Quoted.of(interfaceName)));
    }
    var name = tenant.spec.primary() ? Names.podPort(id) : Names.podPort(id, interfaceName);
    var port =
        Ports.of(
                name, id, pod, Tenant.logicalSwitch(tenant.id, lease.orElseThrow().segment().index))
            .putExternalIds(KubernetesMarks.NETWORK, tenant.name());
    var attachment = attachment();
    attachment.configure(port);
    Notes.extendPod(port, "topology", tenant.spec.topology().name().toLowerCase(Locale.ROOT));
    // Without IPAM, the network may have another DHCP server.
    pod.machine()
        .filter(any -> !tenant.spec.blocks().isEmpty())
        .ifPresent(
            machine ->
                GuestRows.lease(
                    port,
                    machine,
                    attachment,
                    dhcp.offer(id.namespace(), tenant.spec.primary()),
                    part));
    return Optional.of(port);
  }

  Attachment attachment() {
    var spec = tenant.spec;
    var segment = lease.orElseThrow().segment();
    return new Attachment(
        mac.orElseThrow().toString(),
        ips(),
        segment.subnets.isEmpty()
            ? ips().stream().map(ip -> wish.subnet(ip).orElse(Prefix.host(ip))).toList()
            : segment.subnets,
        segment.gateways,
        spec.hasRouter() && !spec.primary() ? spec.networks() : List.of(),
        spec.mtu() == 0 && spec.topology() == TenantNetwork.Topology.LOCALNET
            ? ETHERNET_MTU
            : spec.mtu());
  }

  /** Without IPAM, nothing else checks an address or names its subnet. */
  Optional<String> wishFault() {
    return wish.fault()
        .or(
            () ->
                wish.ips().stream()
                    .filter(ip -> tenant.spec.blocks().isEmpty())
                    .filter(
                        ip ->
                            wish.subnet(ip).isEmpty()
                                || !AddressRange.of(Prefix.host(ip)).isUnicast())
                    .findFirst()
                    .map(
                        ip ->
                            "cannot have "
                                + ip
                                + "; without IPAM, name a unicast address with its prefix length"));
  }

  /** The addresses that the running pod has. Its annotation outlasts the loss of the store. */
  List<Address> former() {
    return stored.map(PortAddresses.Known::ips).orElseGet(() -> pod.recorded(interfaceName));
  }

  /** Whether the store or Kubernetes confirms that the pod has the interface. */
  boolean isRunning() {
    return stored.isPresent() || (recorded.isPresent() && !pod.addresses().isEmpty());
  }

  /** Returns the network in the pod's annotation, unless the store knows better. */
  Optional<String> recordedNetwork() {
    return recorded.filter(any -> stored.isEmpty()).map(InterfaceRecord::network);
  }

  /** Whether a lease has the addresses, prefixes and gateways that the running pod has. */
  boolean fits(TenantAddresses.Lease given) {
    var segment = given.segment();
    if (segment.subnets.isEmpty()) {
      return former().containsAll(given.ips());
    }
    var addresses = new Attachment("", given.ips(), segment.subnets, List.of(), List.of(), 0);
    return former().containsAll(given.ips())
        && recorded
            .filter(any -> stored.isEmpty())
            .filter(
                one ->
                    !one.addresses().containsAll(addresses.addresses())
                        || !one.gateways().orElse(segment.gateways).equals(segment.gateways))
            .isEmpty();
  }

  /** Seats with lower ranks choose first. */
  int rank() {
    if (stored.isPresent()) {
      return 0;
    } else if (isRunning()) {
      return 1;
    } else if (!former().isEmpty()) {
      return 2;
    }
    return wish.ips().isEmpty() && wish.mac().isEmpty() ? 4 : 3;
  }

  /**
   * An IP address keeps its MAC address from one pod to the next if it can, so no cached entry is
   * wrong.
   */
  List<Address> macs() {
    var own =
        Stream.of(
            ips().stream().findFirst().map(Names::fixedMac),
            Optional.of(Names.hashedMac(uuid + tenant.spec.uid())));
    return stored
        .map(old -> Address.mac(old.mac()))
        .or(() -> recorded.flatMap(InterfaceRecord::mac))
        .or(wish::mac)
        .map(List::of)
        .orElseGet(() -> own.flatMap(Optional::stream).toList());
  }
}
