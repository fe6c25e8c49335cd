package io.heddle.northbound.client;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** A proxy in front of a server that can fall silent, as a member on a hanging machine does. */
final class SilentProxy implements AutoCloseable {
  private final ServerSocket listener;
  private final int server;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final CountDownLatch open;
  private volatile boolean silent;

  SilentProxy(int server) throws IOException {
    this(server, new CountDownLatch(0));
  }

  /** Holds all bytes back until the latch opens. */
  SilentProxy(int server, CountDownLatch open) throws IOException {
    this.open = open;
    this.server = server;
    this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    start(this::accept);
  }

  private interface Job {
    void run() throws IOException;
  }

  private static void start(Job job) {
    var thread =
        new Thread(
            () -> {
              try {
                job.run();
              } catch (IOException e) {
                // One side has closed its connection.
              }
            });
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() throws IOException {
    while (true) {
      var client = listener.accept();
      Uninterruptibles.awaitUninterruptibly(open);
      var there = new Socket(InetAddress.getLoopbackAddress(), server);
      sockets.addAll(List.of(client, there));
      start(() -> pass(client, there));
      start(() -> pass(there, client));
    }
  }

  private void pass(Socket from, Socket to) throws IOException {
    var bytes = new byte[8192];
    for (int read = from.getInputStream().read(bytes);
        read >= 0;
        read = from.getInputStream().read(bytes)) {
      if (!silent) {
        to.getOutputStream().write(bytes, 0, read);
      }
    }
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Keeps all connections open from now on, but forwards nothing. */
  void fallSilent() {
    silent = true;
  }

  @Override
  public void close() {
    try {
      listener.close();
      for (var socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
