package io.heddle.kubernetes.vm;

import com.google.common.collect.Iterables;
import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.Attachment;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.object.Machine;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the port of a VM needs beyond that of a pod. */
public final class GuestRows {
  private static final String LEASE_SECONDS = "86400";

  /** The first port that Linux and Windows choose for clients. */
  private static final int EPHEMERAL = 32_768;

  private GuestRows() {}

  /** Serves DHCP and DHCPv6, whatever the policies are. */
  public static void lease(
      LogicalSwitchPort.Builder port,
      Machine machine,
      Attachment attachment,
      GuestDhcp.Offer offer,
      Part part) {
    var requests = new ArrayList<String>();
    for (int i = 0; i < attachment.ips().size(); i++) {
      boolean ipv6 = attachment.ips().get(i).isIpv6();
      if (!ipv6 && !offer.ipv4()) {
        continue;
      }
      var server =
          attachment.gateways().isEmpty()
              ? attachment.subnets().get(i).at(1)
              : attachment.gateways().get(i);
      var uuid = Names.uuid("DHCP of " + port.getName() + " " + ipv6);
      var row = DhcpOptions.newBuilder().setCidr(attachment.neighbours(i).toString());
      var mac = Names.mac(Iterables.getFirst(attachment.gateways(), server));
      putList(
          row,
          "dns_server",
          offer.dnsServers().stream().filter(ip -> ip.isIpv6() == ipv6).map(Address::toString));
      if (!offer.searchList().isEmpty()) {
        row.putOptions(
            ipv6 ? "domain_search" : "domain_search_list",
            '"' + String.join(",", offer.searchList()) + '"');
      }
      if (ipv6) {
        port.setDhcpv6Options(uuid.toString());
        row.putOptions("server_id", mac);
        requests.add("(ip6.dst == ff02::1:2 && udp.dst == 547)");
      } else {
        port.setDhcpv4Options(uuid.toString());
        row.putOptions("server_mac", mac)
            .putOptions("hostname", "\"" + machine.launcher().vm() + "\"");
        describe(row, server, attachment, offer);
        requests.add("(ip4.dst == {255.255.255.255, " + server + "} && udp.dst == 67)");
      }
      part.add(uuid, row);
    }
    if (!requests.isEmpty()) {
      add(
          port,
          Acls.egress("DHCP", "inport == \"" + port.getName() + "\" && " + Acls.or(requests))
              .setAction("allow")
              .setPriority(Acls.ADMITS),
          part);
    }
  }

  /**
   * The new node knows a connection to a service only when the VM has sent. An earlier segment of
   * the back end would arrive untranslated, and the guest would reset the connection.
   */
  public static void awaitClients(LogicalSwitchPort.Builder port, Machine machine, Part part) {
    if (machine.moving()) {
      var match =
          "outport == \"%s\" && ct.new && tcp.flags == 0x10/0x10 && tcp.dst >= %d"
              .formatted(port.getName(), EPHEMERAL);
      add(
          port,
          Acls.ingress("unknown reply", match).setAction("drop").setPriority(Acls.ADMITS - 1),
          part);
    }
  }

  /** Admits kubelet's probes to a VM that has left its home. */
  public static void admitNode(LogicalSwitchPort.Builder port, List<Prefix> networks, Part part) {
    var node = networks.stream().map(network -> network.at(NodeAddresses.NODE)).toList();
    add(
        port,
        Acls.ingress(
                "node of a VM", "outport == \"" + port.getName() + "\" && " + Acls.any("src", node))
            .setAction("allow-related")
            .setPriority(Acls.ADMITS),
        part);
  }

  private static void describe(
      DhcpOptions.Builder row, Address server, Attachment attachment, GuestDhcp.Offer offer) {
    row.putOptions("server_id", server.toString()).putOptions("lease_time", LEASE_SECONDS);
    putList(
        row,
        "classless_static_route",
        attachment.routes().stream().filter(one -> !one.isIpv6()).map(one -> one + "," + server));
    if (attachment.routes().isEmpty() && !attachment.gateways().isEmpty()) {
      row.putOptions("router", server.toString());
    }
    int mtu = attachment.mtu() == 0 ? offer.mtu() : attachment.mtu();
    if (mtu != 0) {
      row.putOptions("mtu", "" + mtu);
    }
  }

  private static void putList(DhcpOptions.Builder row, String option, Stream<String> values) {
    var text = values.collect(Collectors.joining(", "));
    if (!text.isEmpty()) {
      row.putOptions(option, "{" + text + "}");
    }
  }

  private static void add(LogicalSwitchPort.Builder port, Acl.Builder acl, Part part) {
    part.add(
        Names.uuid(acl.getName() + " " + port.getName()), acl.addSwitches(port.getLogicalSwitch()));
  }
}
