package io.heddle.northbound.ovsdb.client;

import io.heddle.tls.Tls;
import io.heddle.tls.TlsFailure;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLSocket;

/** A blocking connection by TCP, TLS or a Unix socket. One thread may read while another writes. */
record ByteStream(InputStream in, OutputStream out, Closeable socket) {
  private static final int CONNECT_MILLIS = 5_000;

  static ByteStream open(DatabaseAddress address, Optional<Tls> tls) throws IOException {
    if (address.isUnix()) {
      return unix(SocketChannel.open(UnixDomainSocketAddress.of(address.host())));
    }
    if (address.isEncrypted() && tls.isEmpty()) {
      throw new IOException("TLS needs --ovn-certificate, --ovn-key and --ovn-ca");
    }
    var plain = new Socket();
    try {
      plain.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS);
      plain.setTcpNoDelay(true);
      var socket = address.isEncrypted() ? encrypted(plain, address, tls.orElseThrow()) : plain;
      // Closing the TLS socket would wait for a thread that writes.
      return new ByteStream(socket.getInputStream(), socket.getOutputStream(), plain);
    } catch (IOException e) {
      plain.close();
      throw e instanceof UnknownHostException ? new IOException("unknown host", e) : e;
    }
  }

  /** Like OVN's programs, it accepts any server with a certificate of the authorities. */
  private static Socket encrypted(Socket plain, DatabaseAddress address, Tls tls)
      throws IOException {
    var factory = tls.context().getSocketFactory();
    var socket = (SSLSocket) factory.createSocket(plain, address.host(), address.port(), true);
    socket.setEnabledProtocols(Tls.protocols());
    socket.setSoTimeout((int) Tls.HANDSHAKE.toMillis());
    try {
      socket.startHandshake();
    } catch (IOException e) {
      throw new IOException(TlsFailure.words(e).replace("tls.authorities", "--ovn-ca"), e);
    }
    socket.setSoTimeout(0);
    return socket;
  }

  private static ByteStream unix(SocketChannel socket) {
    return new ByteStream(
        Channels.newInputStream(socket), Channels.newOutputStream(socket), socket);
  }
}
