package io.heddle.northbound.bgp;

import io.heddle.model.Eventually;
import io.heddle.model.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** A scripted peer with a real socket on the loopback address. */
final class TcpPeer extends ScriptedPeer {
  private final ServerSocket listener;
  private Socket socket = new Socket();

  TcpPeer() throws IOException {
    listener = new ServerSocket(FreePort.next(), 1, InetAddress.getLoopbackAddress());
    listener.setSoTimeout(Eventually.PATIENCE_MILLIS);
  }

  @Override
  int port() {
    return listener.getLocalPort();
  }

  @Override
  void takeConnection() throws IOException {
    socket = listener.accept();
    socket.setSoTimeout(Eventually.PATIENCE_MILLIS);
  }

  @Override
  void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  @Override
  byte[] read(int count) throws IOException {
    return socket.getInputStream().readNBytes(count);
  }

  @Override
  void hangUp() throws IOException {
    socket.close();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    hangUp();
  }
}
