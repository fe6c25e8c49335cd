package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.it.compare.Datagram.Protocol;
import io.heddle.it.compare.Surroundings.Heard;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;

/**
 * Something that a tenant does again and again. The right results follow from the tenant's own rows
 * alone. Each method returns what went wrong.
 */
interface Habit {
  /** Does it for the first time, or again from the start. */
  List<String> begin(Surroundings around, int round);

  /** Continues what began in round 0. */
  default List<String> resume(Surroundings around) {
    return begin(around, 0);
  }

  /** An address and a port, as a machine sees them. */
  record End(String ip, int port) {
    End plus(int more) {
      return new End(ip, port + more);
    }
  }

  /**
   * A connection. No other machine may get its packets.
   *
   * @param from the client's end, as the client sees it
   * @param seenFrom the same, as the server sees it
   * @param allowed otherwise no packet may arrive
   */
  record Connection(
      Protocol protocol,
      Machine client,
      End from,
      End to,
      Machine server,
      End seenFrom,
      End seenTo,
      boolean allowed)
      implements Habit {
    /** The distance between the source ports of two rounds. */
    static final int PORTS = 100;

    private static final String SYN = "";
    private static final String SYN_ACK = " flags 0x12";
    private static final String ACK = " flags 0x10";

    private Family family() {
      return Subnet.family(to.ip());
    }

    Connection forbidden() {
      return new Connection(protocol, client, from, to, server, seenFrom, seenTo, false);
    }

    @Override
    public List<String> begin(Surroundings around, int round) {
      var faults = new ArrayList<>(request(around, round, SYN));
      if (allowed && faults.isEmpty()) {
        faults.addAll(reply(around, round, SYN_ACK));
        if (round == 0 && protocol == Protocol.TCP) {
          faults.addAll(request(around, round, ACK));
        }
      }
      return faults;
    }

    /** The server of TCP speaks first, because only the stored connection lets it do that. */
    @Override
    public List<String> resume(Surroundings around) {
      if (!allowed || protocol == Protocol.UDP) {
        return begin(around, 0);
      }
      var faults = new ArrayList<>(reply(around, 0, ACK));
      faults.addAll(request(around, 0, ACK));
      return faults;
    }

    /** Sends a segment of the server in the connection of round 0. */
    List<String> push(Surroundings around) {
      return reply(around, 0, ACK);
    }

    private List<String> request(Surroundings around, int round, String flags) {
      int shift = round * PORTS;
      var expected = arrival(server, seenFrom.plus(shift), seenTo);
      return send(around, client, from.plus(shift), to, flags, expected);
    }

    private List<String> reply(Surroundings around, int round, String flags) {
      int shift = round * PORTS;
      var expected = arrival(client, to, from.plus(shift));
      return send(around, server, seenTo, seenFrom.plus(shift), flags, expected);
    }

    private List<String> send(
        Surroundings around, Machine by, End source, End target, String flags, String arrival) {
      var packet =
          "%s %s > %s %s %d > %d%s"
              .formatted(
                  family() == Family.IPV4 ? "ip" : "ip6",
                  source.ip(),
                  target.ip(),
                  protocol == Protocol.TCP ? "tcp" : "udp",
                  source.port(),
                  target.port(),
                  protocol == Protocol.TCP ? flags : " \"data\"");
      var arrivals =
          around.route(by, target.ip(), packet).stream()
              .filter(heard -> heard.packet().get(sourcePort()).isPresent())
              .filter(heard -> allowed || !heard.machine().equals(by))
              .map(this::arrival)
              .distinct()
              .toList();
      var expected = allowed ? List.of(arrival) : List.of();
      return arrivals.equals(expected)
          ? List.of()
          : List.of("%s sends %s: %s, not %s".formatted(by.name(), packet, arrivals, expected));
    }

    private Field sourcePort() {
      return protocol == Protocol.TCP ? Field.TCP_SRC : Field.UDP_SRC;
    }

    private String arrival(Heard heard) {
      var destinationPort = protocol == Protocol.TCP ? Field.TCP_DST : Field.UDP_DST;
      return arrival(
          heard.machine(),
          end(heard.packet(), Family::source, sourcePort()),
          end(heard.packet(), Family::destination, destinationPort));
    }

    private static End end(Packet packet, Function<Family, Field> address, Field port) {
      return new End(
          packet.address(address).map(Address::toString).orElseThrow(),
          (int) packet.get(port).orElseThrow().low());
    }

    private static String arrival(Machine at, End source, End target) {
      return "%s gets %s %d > %s %d"
          .formatted(at.name(), source.ip(), source.port(), target.ip(), target.port());
    }
  }

  /**
   * A request to DHCP or DNS.
   *
   * @param address the one that the reply must contain
   */
  record Question(String kind, Machine client, String toMac, String packet, String address)
      implements Habit {
    static Question lease(Machine client, Family family) {
      var mac = client.mac().replace(":", "");
      if (family == Family.IPV4) {
        var discover = "0101060012345678" + "00".repeat(20) + mac;
        return new Question(
            "a lease",
            client,
            "ff:ff:ff:ff:ff:ff",
            "ip 0.0.0.0 > 255.255.255.255 udp 68 > 67 data "
                + (discover + " zeros 202 data 63825363350101ff"),
            client.address(family));
      }
      var solicit = "011234560001000a00030001" + mac + "0003000c000000010000000000000000";
      return new Question(
          "a lease",
          client,
          "33:33:00:01:00:02",
          "ip6 fe80::a > ff02::1:2 udp 546 > 547 data " + solicit,
          client.address(family));
    }

    /** Asks for the name "db". */
    static Question name(Machine client, String routerMac, String resolver, String address) {
      var family = Subnet.family(address);
      var query =
          "123401000001000000000000" + "02646200" + (family == Family.IPV4 ? "0001" : "001c");
      var packet =
          "%s %s > %s udp 5353 > 53 data %s0001"
              .formatted(
                  family == Family.IPV4 ? "ip" : "ip6", client.address(family), resolver, query);
      return new Question("a name", client, routerMac, packet, address);
    }

    private Family family() {
      return Subnet.family(address);
    }

    @Override
    public List<String> begin(Surroundings around, int round) {
      var wanted = HexFormat.of().formatHex(Prefix.of(address).address().bytes());
      // Skips the Ethernet, IP and UDP headers.
      int payload = family() == Family.IPV4 ? 42 : 62;
      var heard = around.emit(client, toMac, packet);
      boolean right =
          heard.size() == 1
              && heard.get(0).machine().equals(client)
              && heard.get(0).packet().hex().indexOf(wanted, 2 * payload) >= 0;
      return right
          ? List.of()
          : List.of(
              "%s asks for %s and should get %s: %s"
                  .formatted(
                      client.name(),
                      kind,
                      address,
                      heard.stream()
                          .map(one -> one.machine().name() + " " + one.packet())
                          .toList()));
    }
  }
}
