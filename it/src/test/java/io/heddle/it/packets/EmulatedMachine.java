package io.heddle.it.packets;

import io.heddle.framework.packet.Packet;
import io.heddle.it.lab.Command;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;

/**
 * A Linux kernel in QEMU that runs the switches of packet tests ({@code
 * it/lab/emulated/init-switches}). Its interfaces are VLANs of one network card, and this class
 * sends and receives their frames. It has no connection but to the loopback interface.
 */
final class EmulatedMachine implements AutoCloseable {
  /** The loopback interface as the machine sees it. */
  static final String OUTSIDE = "198.18.0.2";

  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int ECHO = 1;
  private static final int ADDRESSES = 12;
  private static final int TAG = 4;

  /** A header without zeros or line ends, because a shell reads it. */
  private static final String MARK = "hex ffffffffffff02010101010188b5";

  private final Path image;
  private final Process emulator;
  private final Socket wire;
  private final DataInputStream frames;
  private final Socket shell;
  private final BufferedReader results;
  private final Map<Integer, List<Packet>> sent = new HashMap<>();
  private int interfaces = ECHO;

  /** Boots the kernel of the Debian release in {@code LAB_DEBIAN}. */
  EmulatedMachine(Path folder) throws IOException {
    Command.run(List.of("lab/emulated/prepare"), Map.of(), PATIENCE.multipliedBy(3));
    this.image = Path.of("../.run/emulated", System.getenv().getOrDefault("LAB_DEBIAN", "12"));
    try (var wires = listen();
        var shells = listen()) {
      var command =
          SwitchFolder.words(
              "qemu-system-x86_64 -nodefaults -no-reboot -display none -M pc,accel=tcg -cpu max"
                  + " -m 1536 -serial stdio -netdev user,id=m,net=198.18.0.0/24,ipv6=off"
                  + (" -netdev socket,id=w,connect=127.0.0.1:" + wires.socket().getLocalPort())
                  + " -device virtio-net-pci,romfile=,netdev=m"
                  + " -device virtio-net-pci,romfile=,netdev=w");
      var builder = new ProcessBuilder(new ArrayList<>(command)).redirectErrorStream(true);
      builder
          .command()
          .addAll(List.of("-kernel", image + "/vmlinuz", "-initrd", image + "/initrd"));
      builder.command().add("-append");
      builder
          .command()
          .add(
              "console=ttyS0 quiet panic=-1 no_timer_check mitigations=off rdinit=/init-switches"
                  + (" outside=" + OUTSIDE + " port=" + shells.socket().getLocalPort()));
      this.emulator = builder.redirectOutput(folder.resolve("console").toFile()).start();
      Runtime.getRuntime().addShutdownHook(new Thread(emulator::destroyForcibly));
      this.wire = accept(wires);
      this.shell = accept(shells);
    }
    this.frames = new DataInputStream(new BufferedInputStream(wire.getInputStream(), 1 << 16));
    this.results =
        new BufferedReader(new InputStreamReader(shell.getInputStream(), StandardCharsets.UTF_8));
  }

  /** Opens a port on the loopback interface, to which the machine can connect. */
  static ServerSocketChannel listen() throws IOException {
    return ServerSocketChannel.open()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  static Socket accept(ServerSocketChannel listener) throws IOException {
    listener.socket().setSoTimeout((int) PATIENCE.toMillis());
    var socket = listener.socket().accept();
    socket.setSoTimeout((int) PATIENCE.toMillis());
    socket.setTcpNoDelay(true);
    return socket;
  }

  /** The schema of the machine's Open vSwitch. */
  Path schema() {
    return image.resolve("system/usr/share/openvswitch/vswitch.ovsschema");
  }

  /** Runs a line in the machine's shell and returns its output. */
  String run(String line) {
    try {
      shell.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
      var output = new StringBuilder();
      for (var next = results.readLine(); next != null; next = results.readLine()) {
        if (next.equals("\u00010")) {
          return output.toString().strip();
        } else if (next.startsWith("\u0001")) {
          throw new IllegalStateException(line + ":\n" + output);
        }
        output.append(next).append('\n');
      }
      throw new IllegalStateException("the machine ended while it ran " + line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the VLAN for one more interface. */
  int newInterface() {
    return ++interfaces;
  }

  /** Lets a frame arrive on an interface, and waits until its switch has finished it. */
  void receive(int switchNumber, int vlan, Packet packet) {
    write(vlan, packet);
    var line = (switchNumber + "\n").getBytes(StandardCharsets.US_ASCII);
    write(ECHO, Packet.parse(MARK + HexFormat.of().formatHex(line)));
    try {
      while (sent.remove(ECHO) == null) {
        read();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The frames that an interface has sent since the last call. */
  List<Packet> sent(int vlan) {
    try {
      while (frames.available() > 0) {
        read();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var fresh = sent.remove(vlan);
    return fresh == null ? List.of() : fresh;
  }

  /** QEMU expects the length before each frame. */
  private void write(int vlan, Packet packet) {
    var bytes = packet.bytes();
    var frame = ByteBuffer.allocate(Integer.BYTES + TAG + bytes.length).putInt(TAG + bytes.length);
    frame.put(bytes, 0, ADDRESSES).putShort((short) 0x8100).putShort((short) vlan);
    frame.put(bytes, ADDRESSES, bytes.length - ADDRESSES);
    try {
      wire.getOutputStream().write(frame.array());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void read() throws IOException {
    var frame = frames.readNBytes(frames.readInt());
    // QEMU delays its next frame until this one is acknowledged (Nagle's algorithm).
    wire.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
    var packet = ByteBuffer.allocate(frame.length - TAG).put(frame, 0, ADDRESSES);
    packet.put(frame, ADDRESSES + TAG, packet.remaining());
    int vlan = ByteBuffer.wrap(frame).getShort(ADDRESSES + 2) & 0xfff;
    sent.computeIfAbsent(vlan, unused -> new ArrayList<>()).add(Packet.of(packet.array()));
  }

  @Override
  public void close() throws IOException {
    emulator.destroyForcibly().onExit().join();
    wire.close();
    shell.close();
  }
}
