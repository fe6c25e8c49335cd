package io.heddle.feature.dhcp;

import io.heddle.feature.dhcp.Message6.Option;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.packet.Datagram;
import io.heddle.model.net.Address;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Answers clients of DHCPv6 as the server that their port's row describes. Addresses never expire,
 * because they follow from the rows.
 */
final class Answers6 {
  private static final int SERVER_PORT = 547;
  private static final int CLIENT_PORT = 546;
  private static final int FOR_EVER = -1;

  // Codes of RFC 8415 section 21.13.
  private static final int SUCCESS = 0;
  private static final int NO_ADDRESS = 2;
  private static final int NOT_ON_LINK = 4;
  private static final int NO_PREFIX = 6;

  /** DUID-LL of an Ethernet interface (RFC 8415 section 11.4). */
  private static final byte[] LINK_LAYER = {0, 3, 0, 1};

  /** The server does not update DNS, and says so if the client asked for it (RFC 4704). */
  private static final int NO_UPDATES = 4;

  private static final int OVERRIDDEN = 2;
  private static final int UPDATES = 1;

  private Answers6() {}

  /**
   * @param address the port's address in the row's network; empty if it has none
   */
  static Optional<Datagram> to(Datagram question, Settings6 settings, Optional<byte[]> address) {
    return Message6.read(question.payload())
        .filter(Answers6::identified)
        .filter(client -> !others(client, settings))
        .flatMap(client -> payload(client, settings, address))
        .map(
            payload ->
                new Datagram(
                    Bits.of(settings.serverMac()).bytes(6),
                    question.fromMac(),
                    Address.linkLocal(settings.serverMac()).bytes(),
                    question.from(),
                    SERVER_PORT,
                    CLIENT_PORT,
                    payload));
  }

  /** A client that only asks for settings may be anonymous (RFC 8415 section 18.2.6). */
  private static boolean identified(Message6 client) {
    return client.type() == Message6.INFORMATION_REQUEST
        || client.option(Message6.CLIENT_ID).isPresent();
  }

  /** Whether the client has chosen another server. */
  private static boolean others(Message6 client, Settings6 settings) {
    return client
        .option(Message6.SERVER_ID)
        .filter(id -> !Arrays.equals(id, server(settings)))
        .isPresent();
  }

  private static byte[] server(Settings6 settings) {
    return Option.of(0, LINK_LAYER, Bits.of(settings.serverMac()).bytes(6)).data();
  }

  private static Optional<byte[]> payload(
      Message6 client, Settings6 settings, Optional<byte[]> address) {
    var ip = settings.stateless() ? Optional.<byte[]>empty() : address;
    var with = new ArrayList<Option>();
    client.option(Message6.CLIENT_ID).ifPresent(id -> with.add(new Option(Message6.CLIENT_ID, id)));
    with.add(new Option(Message6.SERVER_ID, server(settings)));
    boolean rapid = client.option(Message6.RAPID_COMMIT).isPresent();
    switch (client.type()) {
      case Message6.SOLICIT -> {
        if (rapid) {
          with.add(new Option(Message6.RAPID_COMMIT, new byte[0]));
        }
        leases(client, ip, with);
      }
      case Message6.REQUEST, Message6.RENEW, Message6.REBIND -> leases(client, ip, with);
      case Message6.CONFIRM -> {
        var named = client.options().stream().flatMap(option -> named(option).stream()).toList();
        if (named.isEmpty()) {
          return Optional.empty();
        }
        boolean valid = ip.isPresent() && named.stream().allMatch(a -> same(a, ip.get()));
        with.add(status(valid ? SUCCESS : NOT_ON_LINK));
        return Optional.of(client.reply(Message6.REPLY, with));
      }
      case Message6.RELEASE, Message6.DECLINE -> {
        with.add(status(SUCCESS));
        return Optional.of(client.reply(Message6.REPLY, with));
      }
      case Message6.INFORMATION_REQUEST -> {}
      default -> {
        return Optional.empty();
      }
    }
    information(client, settings, with);
    boolean offer = client.type() == Message6.SOLICIT && !rapid;
    return Optional.of(client.reply(offer ? Message6.ADVERTISE : Message6.REPLY, with));
  }

  private static boolean same(byte[] one, byte[] other) {
    return Arrays.equals(one, other);
  }

  /** The addresses in an interface association of a client; none in other options. */
  private static List<byte[]> named(Option association) {
    if (association.code() != Message6.ADDRESSES || association.data().length < 12) {
      return List.of();
    }
    var inner = ByteBuffer.wrap(association.data()).position(12).slice();
    return Message6.options(inner).orElse(List.of()).stream()
        .filter(part -> part.code() == Message6.ADDRESS && part.data().length >= 16)
        .map(part -> Arrays.copyOf(part.data(), 16))
        .toList();
  }

  /**
   * Gives the address to the first interface association; the others get none. When a client
   * prolongs other addresses, they end (RFC 8415 section 18.3.4).
   */
  private static void leases(Message6 client, Optional<byte[]> ip, List<Option> with) {
    boolean prolongs = client.type() == Message6.RENEW || client.type() == Message6.REBIND;
    var left = ip;
    for (var option : client.options()) {
      boolean ofAddresses = option.code() == Message6.ADDRESSES;
      if ((ofAddresses || option.code() == Message6.PREFIXES) && option.data().length >= 12) {
        var times = ByteBuffer.allocate(12).put(option.data(), 0, 4);
        var lease = ofAddresses ? left : Optional.<byte[]>empty();
        if (lease.isPresent()) {
          times.putInt(FOR_EVER).putInt(FOR_EVER);
          var addresses = new ByteArrayOutputStream();
          addresses.writeBytes(address(lease.get(), FOR_EVER));
          named(option).stream()
              .filter(old -> prolongs && !same(old, lease.get()))
              .forEach(old -> addresses.writeBytes(address(old, 0)));
          with.add(Option.of(option.code(), times.array(), addresses.toByteArray()));
          left = Optional.empty();
        } else {
          var none = status(ofAddresses ? NO_ADDRESS : NO_PREFIX);
          with.add(Option.of(option.code(), times.array(), none.bytes()));
        }
      }
    }
  }

  /**
   * @param lifetime for which the client may use and prefer the address, in seconds
   */
  private static byte[] address(byte[] ip, int lifetime) {
    var ends = ByteBuffer.allocate(8).putInt(lifetime).putInt(lifetime).array();
    return Option.of(Message6.ADDRESS, ip, ends).bytes();
  }

  private static Option status(int code) {
    var text = code == SUCCESS ? "" : "not available here";
    return Option.of(
        Message6.STATUS, new byte[] {0, (byte) code}, text.getBytes(StandardCharsets.US_ASCII));
  }

  private static void information(Message6 client, Settings6 settings, List<Option> with) {
    settings
        .options()
        .forEach(
            (option, data) -> {
              if (option.equals(Options6.FQDN)) {
                client
                    .option(option.code())
                    .filter(wish -> wish.length > 0)
                    .map(wish -> Option.of(option.code(), new byte[] {flags(wish)}, data))
                    .ifPresent(with::add);
              } else if (!option.equals(Options6.BOOTFILE_NAME)
                  || client.ipxe()
                  || settings.otherBootFile().isEmpty()) {
                with.add(new Option(option.code(), data));
              }
            });
    settings
        .otherBootFile()
        .filter(file -> !client.ipxe())
        .ifPresent(file -> with.add(new Option(Options6.BOOTFILE_NAME.code(), file)));
  }

  private static byte flags(byte[] wish) {
    return (byte) (NO_UPDATES | ((wish[0] & UPDATES) != 0 ? OVERRIDDEN : 0));
  }
}
