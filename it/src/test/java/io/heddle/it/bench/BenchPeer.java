package io.heddle.it.bench;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.bgp.wire.Capabilities;
import io.heddle.northbound.bgp.wire.Encoding;
import io.heddle.northbound.bgp.wire.MalformedException;
import io.heddle.northbound.bgp.wire.Message;
import io.heddle.northbound.bgp.wire.Message.Entry;
import io.heddle.northbound.bgp.wire.Messages;
import io.heddle.northbound.bgp.wire.Path;
import io.heddle.northbound.bgp.wire.UpdateWriter;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A BGP peer in AS 65009 that only counts and sends IPv4 routes, so that the other end sets the
 * pace.
 */
final class BenchPeer implements AutoCloseable {
  static final int AS = 65_009;

  private static final Set<AddressFamily> IPV4 = Set.of(AddressFamily.IPV4);
  private static final Encoding ENCODING = new Encoding(IPV4, Set.of(), true, false, false);

  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private Socket socket = new Socket();
  private InputStream in = InputStream.nullInputStream();

  BenchPeer() throws IOException {}

  int port() {
    return listener.getLocalPort();
  }

  /**
   * Accepts a session, in which this peer sends no keepalives.
   *
   * @param holdTime in seconds; 0 for none, with which GoBGP 3.10 closes the connection
   */
  void accept(int holdTime) throws IOException, MalformedException {
    socket.close();
    socket = listener.accept();
    in = new BufferedInputStream(socket.getInputStream());
    read();
    var capabilities =
        new Capabilities(IPV4, true, false, Set.of(), Set.of(), false, Optional.empty());
    socket.getOutputStream().write(Messages.open(new Message.Open(AS, holdTime, 9, capabilities)));
    read();
    socket.getOutputStream().write(Messages.keepalive());
  }

  /** Returns the milliseconds until so many routes have arrived. */
  double receive(int routes) throws IOException, MalformedException {
    long begun = System.nanoTime();
    for (int count = 0; count < routes; ) {
      if (read() instanceof Message.Update update) {
        count += update.reached().stream().mapToInt(reach -> reach.entries().size()).sum();
      }
    }
    return (System.nanoTime() - begun) / 1e6;
  }

  /** Announces or withdraws the first networks with 24 bits from 32.0.0.0 on. */
  void send(int routes, boolean reachable, Address nextHop) throws IOException {
    var entries =
        IntStream.range(0, routes)
            .mapToObj(
                i ->
                    new Entry(
                        new Nlri.Unicast(
                            Prefix.containing(Address.ipv4((32L << 24) + 256L * i), 24)),
                        0))
            .toList();
    var writer = new UpdateWriter(ENCODING);
    var path = Path.external(Attributes.via(nextHop), AS);
    for (var message :
        reachable
            ? writer.announce(AddressFamily.IPV4, path, entries)
            : writer.withdraw(AddressFamily.IPV4, entries)) {
      socket.getOutputStream().write(message);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
    listener.close();
  }

  private Message read() throws IOException, MalformedException {
    var header = in.readNBytes(Messages.HEADER);
    var whole = ByteBuffer.allocate(Messages.length(ByteBuffer.wrap(header))).put(header);
    var message = Messages.read(whole.put(in.readNBytes(whole.remaining())).flip(), ENCODING);
    if (message instanceof Message.Notification notification) {
      throw new IOException("the other end reported: " + notification);
    }
    return message;
  }
}
