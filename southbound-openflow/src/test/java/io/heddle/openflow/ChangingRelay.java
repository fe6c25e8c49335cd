package io.heddle.openflow;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Relays between a real switch and the controller and changes single messages, to simulate switches
 * that do not run on current machines.
 */
final class ChangingRelay implements AutoCloseable {
  private final ServerSocket listening;
  private final int controller;
  private final Consumer<ByteBuffer> toSwitch;
  private final Consumer<ByteBuffer> toController;
  private final Queue<Socket> accepted = new ArrayDeque<>();
  private boolean refuses;

  /**
   * @param controller the port that the controller listens on
   * @param toSwitch may change a message, header included, but not its length
   * @param toController the same for messages to the controller
   */
  ChangingRelay(int controller, Consumer<ByteBuffer> toSwitch, Consumer<ByteBuffer> toController) {
    this.controller = controller;
    this.toSwitch = toSwitch;
    this.toController = toController;
    try {
      listening = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    daemon(this::accept);
  }

  int port() {
    return listening.getLocalPort();
  }

  /** While it refuses, the relay has no connections. */
  synchronized void refuse(boolean now) {
    refuses = now;
    try {
      while (refuses && !accepted.isEmpty()) {
        accepted.remove().close();
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void accept() throws IOException {
    while (true) {
      relay(listening.accept());
    }
  }

  private synchronized void relay(Socket ofSwitch) throws IOException {
    if (refuses) {
      ofSwitch.close();
      return;
    }
    accepted.add(ofSwitch);
    var ofController = new Socket(InetAddress.getLoopbackAddress(), controller);
    daemon(() -> copy(ofSwitch, ofController, toController));
    daemon(() -> copy(ofController, ofSwitch, toSwitch));
  }

  private static void copy(Socket from, Socket to, Consumer<ByteBuffer> change) throws IOException {
    try (from;
        to) {
      var in = new DataInputStream(from.getInputStream());
      while (true) {
        int start = in.readInt();
        var message = ByteBuffer.allocate(start & 0xffff).putInt(start);
        in.readFully(message.array(), Integer.BYTES, message.capacity() - Integer.BYTES);
        change.accept(message);
        to.getOutputStream().write(message.array());
      }
    }
  }

  private interface Work {
    void run() throws IOException;
  }

  private static void daemon(Work work) {
    var thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (SocketException | EOFException closed) {
                // When one end closes its connection, the other one is closed too.
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            });
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() {
    try {
      listening.close();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
