package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Packets to and from chassis that speak OVN's dialect. What real hosts of OVN do with them is in
 * RemoteChassisIT.
 */
class RemoteChassisTest {
  /** Packet files with such chassis are apart, because the tests on real switches have none. */
  private static final Path FOLDER = Path.of("src/test/resources/remote");

  /** The files that are played with OVN's dialect between all hosts. */
  private static final String FILES = System.getProperty("packets.files", "nat.,gateway-routers.");

  private static final Pattern ROUTER_PORT =
      Pattern.compile(
          "row LogicalRouterPort name=(\\S+) .*|set LogicalRouterPort (\\S+) .*options\\..*");

  @TestFactory
  Stream<DynamicTest> packetsLeaveAsOvnExpects() throws IOException {
    return tests(Script.all(FOLDER).stream(), RemoteChassisTest::play);
  }

  @TestFactory
  Stream<DynamicTest> theDialectChangesNoDelivery() throws IOException {
    var files =
        Script.all(Script.FOLDER).stream()
            .filter(file -> Stream.of(FILES.split(",", -1)).anyMatch(name(file)::startsWith));
    return tests(files, RemoteChassisTest::playInDialect);
  }

  private static Stream<DynamicTest> tests(Stream<Path> files, ThrowingConsumer<Script> play) {
    return DynamicTest.stream(
        files, RemoteChassisTest::name, file -> play.accept(Script.read(file)));
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  private static void play(Script script) throws IOException {
    var scene = new TestScene(new MemoryStore(), new Checks(new Liveness()));
    var actual = script.with(script.entries().stream().map(e -> script.play(e, scene)).toList());
    if (Boolean.getBoolean("packets.rewrite")) {
      actual.write();
    } else {
      assertEquals(script.text(), actual.text());
    }
  }

  private static void playInDialect(Script script) {
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    var keys = new HashMap<String, Integer>();
    var differences = new ArrayList<String>();
    for (var entry : script.entries()) {
      var command = entry.command();
      var port = ROUTER_PORT.matcher(command);
      if (port.matches()) {
        var name = Objects.requireNonNullElse(port.group(1), port.group(2));
        keys.putIfAbsent(name, 1000 + keys.size());
        scene.perform(command + " options.redirect-tnl-key=" + keys.get(name));
      } else if (command.startsWith("host ")) {
        var words = command.split(" ", 4);
        scene.perform("host %s geneve %s".formatted(words[1], words[3]));
        scene.perform("set Chassis " + words[1] + " external_ids.tunnel-dialect=ovn");
      } else if (command.startsWith("send ")) {
        var actual = deliveries(script.play(entry, scene).expected());
        if (!actual.equals(deliveries(entry.expected()))) {
          differences.add(
              "%d: %s%n  is %s%n  not %s"
                  .formatted(entry.number(), command, actual, entry.expected()));
        }
      } else if (!entry.asks()) {
        script.play(entry, scene);
      }
    }
    assertEquals("", String.join("\n", differences));
  }

  /** Packets may end on another host, or go to the controller from there. */
  private static List<String> deliveries(List<String> lines) {
    return lines.stream()
        .filter(line -> !line.startsWith("dropped") && !line.contains(" to controller "))
        .toList();
  }
}
