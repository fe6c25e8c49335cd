package io.heddle.feature.dhcp;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.packet.Datagram;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Answers clients of DHCPv4 as the server that their port's row describes. A port has one address,
 * so the answer follows from the rows, and no lease has to be remembered.
 */
final class Answers4 {
  private static final byte[] NOWHERE = new byte[4];
  private static final byte[] EVERYWHERE = {-1, -1, -1, -1};
  private static final int SERVER_PORT = 67;
  private static final int CLIENT_PORT = 68;

  private Answers4() {}

  /**
   * What happens to a client's message.
   *
   * @param handled whether it was for this server; others may want it otherwise
   */
  record Answer(boolean handled, Optional<Datagram> reply) {
    static final Answer NOT_OURS = new Answer(false, Optional.empty());
    private static final Answer SILENCE = new Answer(true, Optional.empty());
  }

  /**
   * @param address the port's address
   * @param hostName the port's own name for its client
   */
  static Answer to(
      Datagram question, Settings4 settings, byte[] address, Optional<String> hostName) {
    var message = Message4.read(question.payload());
    if (message.isEmpty() || others(message.get(), settings)) {
      return Answer.NOT_OURS;
    }
    var client = message.get();
    return switch (client.type()) {
      case Message4.DISCOVER ->
          lease(Message4.OFFER, question, client, settings, address, hostName);
      case Message4.REQUEST ->
          client.wanted().filter(ip -> Arrays.equals(ip, address)).isPresent()
              ? lease(Message4.ACK, question, client, settings, address, hostName)
              : refusal(question, client, settings);
      case Message4.INFORM -> information(question, client, settings, hostName);
      case Message4.DECLINE, Message4.RELEASE -> Answer.SILENCE;
      default -> Answer.NOT_OURS;
    };
  }

  /** Whether the client has chosen another server. */
  private static boolean others(Message4 client, Settings4 settings) {
    return client.server().filter(server -> !Arrays.equals(server, settings.server())).isPresent();
  }

  private static Answer lease(
      int type,
      Datagram question,
      Message4 client,
      Settings4 settings,
      byte[] address,
      Optional<String> hostName) {
    var payload =
        client.reply(
            type,
            address,
            settings.nextServer(),
            settings.bootFile(client.ipxe()),
            options(settings, hostName, true));
    return answer(question, settings, client.broadcast() ? EVERYWHERE : address, payload);
  }

  /** The client must begin again, because it asks for an address that it cannot have. */
  private static Answer refusal(Datagram question, Message4 client, Settings4 settings) {
    var server = Map.of(Options4.SERVER_ID, settings.server());
    var payload = client.reply(Message4.NAK, NOWHERE, Optional.empty(), Optional.empty(), server);
    return answer(question, settings, EVERYWHERE, payload);
  }

  private static Answer information(
      Datagram question, Message4 client, Settings4 settings, Optional<String> hostName) {
    var payload =
        client.reply(
            Message4.ACK,
            NOWHERE,
            settings.nextServer(),
            settings.bootFile(client.ipxe()),
            options(settings, hostName, false));
    var to = client.client();
    return answer(question, settings, Arrays.equals(to, NOWHERE) ? EVERYWHERE : to, payload);
  }

  private static Map<RowOption, byte[]> options(
      Settings4 settings, Optional<String> hostName, boolean leased) {
    var options = new TreeMap<RowOption, byte[]>(settings.options());
    hostName.ifPresent(name -> options.put(Options4.HOSTNAME, OptionType.TEXT.encode(name)));
    if (!leased) {
      options.keySet().removeAll(Options4.LEASE);
    }
    return options;
  }

  private static Answer answer(Datagram question, Settings4 settings, byte[] to, byte[] payload) {
    var mac = Bits.of(settings.serverMac()).bytes(6);
    var reply =
        new Datagram(
            mac, question.fromMac(), settings.server(), to, SERVER_PORT, CLIENT_PORT, payload);
    return new Answer(true, Optional.of(reply));
  }
}
