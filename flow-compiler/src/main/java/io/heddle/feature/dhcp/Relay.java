package io.heddle.feature.dhcp;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.punt.Injection;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.DhcpRelay;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The way between the clients of a switch and a DHCP server elsewhere, through a router's port (RFC
 * 1542 section 4).
 *
 * @param switchKey the key of the switch
 * @param attachment the key of the switch's port that leads to the router
 * @param routerKey the key of the router
 * @param portKey the key of the router's port
 * @param mac the MAC address of the router's port
 * @param address its IPv4 address, where the server sends its answers
 */
record Relay(
    int switchKey,
    int attachment,
    UUID router,
    int routerKey,
    int portKey,
    byte[] mac,
    byte[] address,
    byte[] server) {
  /** The key of a switch with the name of its port that leads to the router. */
  static final String OPTION = "dhcp_relay_port";

  /** The key of a router's port with the address that the server sees, if it has several. */
  private static final String ADDRESS = "dhcpv4_primary_ip";

  private static final int CLIENT_PORT = 68;
  private static final int SERVER_PORT = 67;
  private static final byte[] EVERYWHERE = {-1, -1, -1, -1};
  private static final byte[] NOWHERE = new byte[4];

  private static final int QUESTION = 1;
  private static final int ANSWER = 2;
  private static final int FIXED = 236;
  private static final int MOST_HOPS = 16;

  // Offsets (RFC 2131 section 2).
  private static final int HARDWARE_LENGTH = 2;
  private static final int HOPS = 3;
  private static final int FLAGS = 10;
  private static final int CLIENT = 12;
  private static final int YOURS = 16;
  private static final int RELAY = 24;
  private static final int HARDWARE = 28;

  /** The relay of a switch, if its rows are complete. */
  static Optional<Relay> of(LogicalSwitch row, RowSource rows) {
    var name = row.getOtherConfigOrDefault(OPTION, "");
    if (name.isEmpty()) {
      return Optional.empty();
    }
    var attachment =
        rows.rowByName(LogicalSwitchPort.class, name)
            .map(found -> found.as(LogicalSwitchPort.class));
    return attachment
        .flatMap(port -> end(port, rows))
        .flatMap(port -> of(row, attachment.get(), port, rows));
  }

  private static Optional<LogicalRouterPort> end(LogicalSwitchPort attachment, RowSource rows) {
    return Optional.of(attachment.getOptionsOrDefault("router-port", ""))
        .filter(end -> !end.isEmpty())
        .flatMap(end -> rows.rowByName(LogicalRouterPort.class, end))
        .map(found -> found.as(LogicalRouterPort.class));
  }

  /** What a switch with the option, but without a relay, lacks. */
  static String lack(LogicalSwitch row, RowSource rows) {
    var selected =
        rows.rowByName(LogicalSwitchPort.class, row.getOtherConfigOrDefault(OPTION, ""))
            .flatMap(found -> end(found.as(LogicalSwitchPort.class), rows))
            .map(Relay::selected)
            .orElse("");
    return "name a port that leads to a router's port with an IPv4 address and dhcp_relay"
        + (selected.isEmpty()
            ? ""
            : "; options:%s is \"%s\" there, which must be one of the port's addresses"
                .formatted(ADDRESS, selected));
  }

  private static Optional<Relay> of(
      LogicalSwitch row, LogicalSwitchPort attachment, LogicalRouterPort port, RowSource rows) {
    var mac = AddressText.mac(port.getMac());
    var address = address(port);
    var server =
        Optional.of(port.getDhcpRelay())
            .filter(relay -> !relay.isEmpty())
            .flatMap(relay -> rows.row(DhcpRelay.class, UUID.fromString(relay)))
            .flatMap(relay -> server(relay.as(DhcpRelay.class)));
    if (mac.isEmpty() || address.isEmpty() || server.isEmpty()) {
      return Optional.empty();
    }
    var uuid = UUID.fromString(port.getLogicalRouter());
    var router = rows.row(LogicalRouter.class, uuid).orElseThrow().as(LogicalRouter.class);
    return Optional.of(
        new Relay(
            row.getTunnelKey(),
            attachment.getTunnelKey(),
            uuid,
            router.getTunnelKey(),
            port.getTunnelKey(),
            bytes(mac.get()),
            address.get(),
            server.get()));
  }

  /** The first IPv4 address of a router's port, or the one that its options select. */
  private static Optional<byte[]> address(LogicalRouterPort port) {
    var selected = selected(port);
    return port.getNetworksList().stream()
        .flatMap(text -> Prefix.parse(text).stream())
        .map(Prefix::address)
        .filter(Address::isIpv4)
        .map(Address::bytes)
        .filter(
            ip ->
                selected.isEmpty()
                    || AddressText.address(selected)
                        .filter(other -> Arrays.equals(other.bytes(), ip))
                        .isPresent())
        .findFirst();
  }

  private static String selected(LogicalRouterPort port) {
    return port.getOptionsOrDefault(ADDRESS, "").strip();
  }

  private static byte[] bytes(Address mac) {
    return Bits.of(mac.low()).bytes(6);
  }

  /** The server's address, if the row has a valid one. */
  static Optional<byte[]> server(DhcpRelay row) {
    return AddressText.address(row.getServers().strip())
        .filter(Address::isIpv4)
        .map(Address::bytes);
  }

  /** Sends a client's question to the server, or the server's answer to the client. */
  Optional<Injection> forward(Datagram message) {
    var payload = message.payload();
    if (payload.length < FIXED) {
      return Optional.empty();
    }
    return switch (payload[0]) {
      case QUESTION -> toServer(message);
      case ANSWER -> toClient(message);
      default -> Optional.empty();
    };
  }

  private Optional<Injection> toServer(Datagram question) {
    var payload = question.payload().clone();
    if (payload[HOPS] < 0 || payload[HOPS] >= MOST_HOPS || field(payload, RELAY).isPresent()) {
      return Optional.empty();
    }
    payload[HOPS]++;
    System.arraycopy(address, 0, payload, RELAY, address.length);
    var relayed =
        new Datagram(question.fromMac(), mac, address, server, SERVER_PORT, SERVER_PORT, payload);
    var registers = Map.of(Field.DATAPATH, Bits.of(routerKey), Field.INPORT, Bits.of(portKey));
    return Optional.of(new Injection(relayed.packet(), registers, Stage.ROUTING));
  }

  private Optional<Injection> toClient(Datagram answer) {
    var payload = answer.payload();
    if (payload[HARDWARE_LENGTH] != 6
        || !field(payload, RELAY).filter(ip -> Arrays.equals(ip, address)).isPresent()) {
      return Optional.empty();
    }
    // A client without an address reads only broadcasts if it says so.
    boolean broadcast = payload[FLAGS] < 0;
    var to =
        field(payload, CLIENT)
            .or(() -> field(payload, YOURS).filter(ip -> !broadcast))
            .orElse(EVERYWHERE);
    var client = Arrays.copyOfRange(payload, HARDWARE, HARDWARE + 6);
    var relayed = new Datagram(mac, client, address, to, SERVER_PORT, CLIENT_PORT, payload);
    var registers = Map.of(Field.DATAPATH, Bits.of(switchKey), Field.INPORT, Bits.of(attachment));
    return Optional.of(new Injection(relayed.packet(), registers, Stage.LOOKUP));
  }

  /** An address in a message; empty if it is 0.0.0.0. */
  private static Optional<byte[]> field(byte[] payload, int offset) {
    return Optional.of(Arrays.copyOfRange(payload, offset, offset + 4))
        .filter(ip -> !Arrays.equals(ip, NOWHERE));
  }
}
