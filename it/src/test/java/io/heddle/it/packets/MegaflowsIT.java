package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.heddle.framework.packet.Packet;
import io.heddle.model.host.Ipv6Prefixes;
import io.heddle.openflow.wire.ListenException;
import io.heddle.packets.TestScene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Each path of {@code packet-budgets.txt} keeps its budget in the datapath of real switches. */
class MegaflowsIT {
  private static final int CONNECTIONS = 100;
  private static final Pattern DELIVERY =
      Pattern.compile(
          "(\\S+) (\\S+): eth (\\S+) > (\\S+) (ip6?) (\\S+) > (\\S+) .*?(tcp|udp) (\\d+) > (\\d+).*");

  private SwitchPool pool;
  private ConnectedSwitches<DummySwitch> switches;
  private RealHosts hosts;
  private TestScene scene;
  private final Set<DummySwitch> prepared = new HashSet<>();
  private final Random random = new Random(1);
  private int sourcePort = 33_000;

  @BeforeEach
  void start() throws IOException, ListenException {
    pool = new SwitchPool(3);
    switches = new ConnectedSwitches<>(pool);
    hosts = new RealHosts(switches);
    scene = new TestScene(hosts.store(), hosts);
  }

  @AfterEach
  void stop() throws IOException {
    hosts.close();
    pool.close();
  }

  @TestFactory
  List<DynamicTest> paths() throws IOException {
    var tests = new ArrayList<DynamicTest>();
    var commands = new ArrayList<String>();
    for (var line : Files.readAllLines(Path.of("src/test/resources/packet-budgets.txt"))) {
      if (line.startsWith("path ")) {
        var before = List.copyOf(commands);
        var columns = Splitter.on('|').trimResults().splitToList(line);
        tests.add(dynamicTest(columns.get(0), () -> check(before, columns)));
        commands.clear();
      } else if (!line.isBlank() && !line.startsWith("#")) {
        commands.add(line);
      }
    }
    return tests;
  }

  private void check(List<String> commands, List<String> columns) {
    commands.forEach(scene::perform);

    hosts.settled(scene);
    switches.all().stream().filter(prepared::add).forEach(MegaflowsIT::prepare);

    var both = connect(columns.get(1));
    var request = cached(() -> send(both.get(0), 0x10));
    var reply = cached(() -> send(both.get(1), 0x10));
    var established = Stream.concat(request.stream(), reply.stream()).toList();
    var obstacles = established.stream().flatMap(Megaflow::obstacles).distinct().sorted();
    assertEquals(
        List.of(columns.get(2), columns.get(3), columns.size() > 5 ? columns.get(5) : ""),
        List.of(
            request.size() + "+" + reply.size(),
            calls(request) + "+" + calls(reply),
            obstacles.collect(Collectors.joining(" "))),
        () -> Joiner.on('\n').join(established));
    var kept =
        cached(
            () -> {
              both.forEach(packet -> send(packet, 0x10));
              switches.all().forEach(DummySwitch::revalidate);
            });
    assertEquals(established.size(), kept.size(), "megaflows that outlast a revalidation");
    var many =
        cached(() -> IntStream.range(0, CONNECTIONS).forEach(any -> connect(columns.get(1))));
    assertTrue(
        many.size() <= Integer.parseInt(columns.get(4)),
        () -> many.size() + " megaflows:\n" + Joiner.on('\n').join(many));
  }

  private static long calls(List<Megaflow> flows) {
    return flows.stream().mapToLong(Megaflow::calls).sum();
  }

  private List<Megaflow> cached(Runnable traffic) {
    for (var host : switches.all()) {
      // A purge skips the flow that a revalidator has locked (revalidator_sweep__).
      do {
        host.purge();
      } while (!host.megaflows().isEmpty());
    }
    traffic.run();
    return switches.all().stream().flatMap(host -> host.megaflows().stream()).toList();
  }

  /** Opens a connection, and returns its request and its reply, each with its host and port. */
  private List<String> connect(String form) {
    var distant =
        form.contains("ip6")
            ? "2001:db8:%x:%x::9"
                .formatted(0x8000 + random.nextInt(0x8000), random.nextInt(0x10000))
            : "198.18.%d.%d".formatted(random.nextInt(256), random.nextInt(256));
    var request = form.replace("*", distant).replaceFirst("tcp|udp", "$0 " + sourcePort++ + " >");
    var reply =
        DELIVERY.matcher(send(request, 0x02)).replaceFirst("$1 $2 $4 > $3 $5 $7 > $6 $8 $10 > $9");
    var answered = DELIVERY.matcher(send(reply, 0x12)).replaceFirst("$5 $7 > $6 $8 $10 > $9");
    assertTrue(request.endsWith(answered), () -> request + " gets a reply for " + answered);
    send(request, 0x10);
    return List.of(request, reply);
  }

  private String send(String packet, int flags) {
    var words = packet.split(" ", 3);
    var host =
        scene.fabric().hosts().stream()
            .filter(one -> one.name().equals(words[0]))
            .findFirst()
            .orElseThrow();
    var frame = Packet.parse("eth " + words[2] + (packet.contains("tcp") ? " flags " + flags : ""));
    var delivered = new ArrayList<>(switches.send(scene, host.chassis(), words[1], frame));
    delivered.removeIf(copy -> copy.contains("tap-mon"));
    assertEquals(1, delivered.size(), () -> packet + " arrives as " + delivered);
    return delivered.get(0);
  }

  /** These switches have no OVSDB connection, over which they would get their prefixes. */
  private static void prepare(DummySwitch host) {
    host.keepMegaflows();
    Ipv6Prefixes.TABLES.forEach(
        (field, tables) -> {
          var command =
              new StringBuilder(
                  "-- --id=@t create Flow_Table prefixes=nw_src,nw_dst,"
                      + field
                      + " -- set Bridge br-int");
          tables.forEach(table -> command.append(" flow_tables:" + table + "=@t"));
          host.configure(command.toString().split(" ", -1));
        });
  }
}
