package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Hosts with one tunnel port for all others deliver the same packets as the hosts of the data
 * files, also if only some hosts have such a port. {@code -Dports.files=} plays all files, and a
 * list of prefixes those.
 */
class TunnelPortsTest {
  private static final String FILES =
      System.getProperty(
          "ports.files",
          "encapsulation,evpn.,gateway-failover.,ipsec,mirrors.,mixed,mtu.,ovn-dialect.");

  @TestFactory
  Stream<DynamicTest> packetsFareTheSame() throws IOException {
    return Script.all(Script.FOLDER).stream()
        .filter(file -> Stream.of(FILES.split(",", -1)).anyMatch(name(file)::startsWith))
        .flatMap(
            file ->
                Stream.of(
                    DynamicTest.dynamicTest(name(file), () -> play(file, host -> true)),
                    DynamicTest.dynamicTest(
                        name(file) + ", some hosts",
                        () -> play(file, host -> host.endsWith("1")))));
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  private static void play(Path file, Predicate<String> shares) throws IOException {
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    for (var entry : Script.read(file).entries()) {
      var command = entry.command();
      if (command.startsWith("send ")) {
        var place = name(file) + ":" + entry.number();
        assertEquals(delivered(entry.expected()), delivered(scene.perform(command)), place);
      } else if (command.startsWith("host ") && shares.test(command.split(" ", -1)[1])) {
        scene.perform(command + " shared");
      } else if (!command.isEmpty()) {
        scene.perform(command);
      }
    }
  }

  /** Packets may be dropped in other tables. */
  private static List<String> delivered(List<String> lines) {
    return lines.stream().filter(line -> !line.startsWith("dropped")).toList();
  }
}
