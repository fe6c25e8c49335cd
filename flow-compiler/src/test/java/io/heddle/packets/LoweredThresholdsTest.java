package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.model.net.Address;
import io.heddle.model.net.ChassisMacs;
import io.heddle.runtime.Threshold;
import io.heddle.v1.Chassis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Plays packet files as if their networks were large. Packets must fare as the files say, which OVN
 * has confirmed. {@code -Dlowered.files=} plays all files, and a list of prefixes those.
 */
class LoweredThresholdsTest {
  /** Without the property, one of so many files is played. */
  private static final int SAMPLE = 4;

  private static final Set<Threshold> LOWERED = EnumSet.allOf(Threshold.class);

  @TestFactory
  Stream<DynamicTest> packetsFareAsBefore() throws IOException {
    var all = Script.all(Script.FOLDER);
    var named = System.getProperty("lowered.files");
    var files =
        named == null
            ? Rotation.share("LoweredThresholdsTest", all, SAMPLE).stream()
            : all.stream()
                .filter(file -> Stream.of(named.split(",", -1)).anyMatch(name(file)::startsWith));
    return files.map(file -> DynamicTest.dynamicTest(name(file), () -> play(Script.read(file))));
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  private static void play(Script script) {
    Threshold.lower(LOWERED);
    try {
      var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
      for (var entry : script.entries()) {
        if (entry.command().startsWith("send")) {
          send(entry, scene);
        } else if (!entry.command().isEmpty()) {
          scene.perform(entry.command());
        }
      }
    } finally {
      Threshold.lower(Set.of());
    }
  }

  private static void send(Script.Entry entry, TestScene scene) {
    try {
      assertEquals(
          entry.expected().stream().map(line -> inLargeBlock(line, scene)).toList(),
          scene.perform(inLargeBlock(entry.command(), scene)),
          "line " + entry.number());
    } catch (IllegalArgumentException fault) {
      // The result of two rules with the same priority is undefined (ovn-nb(5)).
      if (!fault
          .getMessage()
          .matches("ambiguous: .*conflicts=\\[table=\\S+ \\S+ priority=\\S+ \\S*conj_id=.*")) {
        throw fault;
      }
    }
  }

  /** Hosts now take the MAC address for the second router of a VLAN from their other block. */
  private static String inLargeBlock(String line, TestScene scene) {
    var text = line;
    for (var macs : scene.snapshot().values(Chassis.class).map(ChassisMacs::of).toList()) {
      var second =
          macs.blocks().stream().map(block -> Address.mac(block.first() + 1).toString()).toList();
      text = text.replace(second.get(0), second.get(1));
    }
    return text;
  }
}
