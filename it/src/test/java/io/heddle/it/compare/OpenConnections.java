package io.heddle.it.compare;

import com.google.common.collect.Iterables;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.packets.TestScene;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Writes a packet file for a random network, whose connections exchange data after each change of
 * rows. Each TCP segment fills its window, so connection tracking notices if it has missed one.
 */
public final class OpenConnections {
  /** The MAC addresses of next hops that do the same. */
  public static final List<String> EQUAL_NEXT_HOPS = RandomCluster.UPSTREAM_MACS;

  private static final Pattern OUTPUT = Pattern.compile("(\\S+ \\S+: )(hex .*)");
  private static final int WINDOW = 16;
  private static final int SYN = 0x02;
  private static final int ACK = 0x10;

  /**
   * @param conversations how many of each round's conversations of the {@link Trial} are held
   * @param choices whether the results depend on the hashes of switches
   * @param userspace whether the hosts report the userspace datapath
   */
  public record Shape(int conversations, int changes, boolean choices, boolean userspace) {}

  private record Frame(String host, String port, Packet packet) {}

  private final TracedHosts hosts;
  private final List<Connection> open = new ArrayList<>();

  private OpenConnections(TestScene scene) {
    this.hosts = new TracedHosts(scene);
  }

  /** Plays a network in an empty scene, and returns the lines of its file. */
  public static List<String> play(long seed, Shape shape, TestScene scene) {
    var connections = new OpenConnections(scene);
    connections.play(seed, shape);
    return connections.hosts.lines();
  }

  private void play(long seed, Shape shape) {
    var trial = Trial.of(seed);
    var draft = new Draft(~seed);
    var cluster = new RandomCluster(draft, shape.choices());
    draft.machines.addAll(trial.machines());
    var first = trial.rounds().get(0);
    var second = trial.rounds().get(1);
    hosts.change(shape.userspace() ? inUserspace(first.commands()) : first.commands());
    require(draft.take());
    open(draft, Iterables.limit(first.conversations(), shape.conversations()));
    var failed = open(draft, cluster.conversations());
    if (!failed.isEmpty()) {
      throw new IllegalStateException("these fail without any option: " + failed);
    }
    int trialChanges = draft.between(1, shape.changes());
    for (int change = 1; change <= shape.changes(); change++) {
      cluster.change();
      require(draft.take());
      if (change == trialChanges) {
        hosts.change(second.commands());
        open(draft, Iterables.limit(second.conversations(), shape.conversations() / 2));
      }
      open.forEach(Connection::exchange);
    }
  }

  private void require(List<String> commands) {
    var refused = hosts.change(commands);
    if (!refused.isEmpty()) {
      throw new IllegalStateException("refused: " + refused);
    }
  }

  private static List<String> inUserspace(List<String> commands) {
    var type = " other_config.datapath-type=netdev";
    var all = new ArrayList<String>();
    for (var command : commands) {
      all.add(command.startsWith("set Chassis ") ? command + type : command);
      if (command.startsWith("host ")) {
        all.add("set Chassis " + command.split(" ", -1)[1] + type);
      }
    }
    return all;
  }

  /** Returns the conversations that fail. */
  private List<Conversation> open(Draft draft, Iterable<Conversation> conversations) {
    var failed = new ArrayList<Conversation>();
    for (var conversation : conversations) {
      var connection = new Connection(draft.chance(50));
      if (conversation.succeeds(new Surroundings(connection, draft.machines).hold(conversation))) {
        connection.established();
        open.add(connection);
      } else {
        failed.add(conversation);
      }
    }
    return failed;
  }

  /** Records the frames that open a connection. Its later frames enter by the same interfaces. */
  private final class Connection implements Surroundings.Hosts {
    private final List<Frame> requests = new ArrayList<>();
    private final List<Frame> replies = new ArrayList<>();
    private final boolean serverFirst;

    /** The next sequence number of both ends. */
    private int next = 1;

    Connection(boolean serverFirst) {
      this.serverFirst = serverFirst;
    }

    @Override
    public List<String> with(String port) {
      return hosts.with(port);
    }

    @Override
    public List<String> send(String host, String port, Packet packet) {
      var datagram = Datagram.in(packet);
      datagram.ifPresent(d -> (d.reply() ? replies : requests).add(new Frame(host, port, packet)));
      if (datagram.isEmpty() || !isTcp(packet)) {
        return hosts.send(host, port, packet);
      }
      boolean reply = datagram.get().reply();
      var opening = segment(packet, 0, reply ? 1 : 0, reply ? SYN | ACK : SYN, WINDOW);
      return hosts.send(host, port, opening).stream().map(OpenConnections::readable).toList();
    }

    @Override
    public List<String> late() {
      return List.of();
    }

    void established() {
      for (var frame : requests) {
        if (isTcp(frame.packet())) {
          hosts.send(frame.host(), frame.port(), segment(frame.packet(), 1, 1, ACK, WINDOW));
        }
      }
    }

    void exchange() {
      (serverFirst ? replies : requests).forEach(frame -> transmit(frame, next));
      (serverFirst ? requests : replies).forEach(frame -> transmit(frame, next + WINDOW));
      next += WINDOW;
    }

    private void transmit(Frame frame, int acknowledged) {
      // The VM may have moved.
      var now = hosts.with(frame.port());
      var host = now.contains(frame.host()) ? frame.host() : now.get(0);
      var packet = frame.packet();
      if (isTcp(packet)) {
        var filled = Packet.parse(packet + " zeros " + WINDOW);
        packet = segment(filled, next, acknowledged, ACK, WINDOW);
      }
      hosts.send(host, frame.port(), packet);
    }
  }

  private static boolean isTcp(Packet packet) {
    return packet.headers().ipProto() == HeaderOffsets.TCP;
  }

  /** Gives a segment the only numbers that have a notation, which {@link Datagram} reads. */
  private static String readable(String line) {
    var output = OUTPUT.matcher(line);
    if (!output.matches() || !isTcp(Packet.parse(output.group(2)))) {
      return line;
    }
    var packet = Packet.parse(output.group(2));
    int flags = (int) packet.get(Field.TCP_FLAGS).orElseThrow().low();
    return output.group(1) + segment(packet, 0, 0, flags, 0xffff);
  }

  private static Packet segment(Packet tcp, int sequence, int acknowledged, int flags, int window) {
    var frame = ByteBuffer.wrap(tcp.bytes());
    int at = tcp.headers().l4();
    frame.putInt(at + 4, sequence).putInt(at + 8, acknowledged);
    frame.put(at + 13, (byte) flags).putShort(at + 14, (short) window);
    return Packet.corrected(frame);
  }
}
