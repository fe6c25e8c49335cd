package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.heddle.model.MemoryStore;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Strictness;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Encap;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Packet tests have the configuration of a new installation, also after the product moves on. */
class FixturesTest {
  private static Snapshot withHost(TestScene scene) {
    scene.perform("host hv1 geneve 192.0.2.1");
    return scene.snapshot();
  }

  private static List<TunnelPorts> ports(Snapshot rows) {
    return rows.values(Encap.class).map(TunnelPorts::of).toList();
  }

  @Test
  void aSceneIsANewInstallation() {
    var rows = withHost(new TestScene(new MemoryStore(), TestScene.Witness.NOBODY));
    assertEquals(FormatVersion.VERSION, FormatVersion.of(rows));
    assertTrue(Strictness.of(rows), "strict filters");
    assertEquals(List.of(TunnelPorts.SHARED), ports(rows));
  }

  @Test
  void anUpgradedSceneKeepsTheFormerDefaults() {
    var rows =
        withHost(new TestScene(new MemoryStore(), TestScene.Witness.NOBODY, Installation.UPGRADED));
    assertEquals(FormatVersion.VERSION, FormatVersion.of(rows));
    assertFalse(Strictness.of(rows), "strict filters");
    assertEquals(List.of(TunnelPorts.PER_HOST), ports(rows));
  }

  @Test
  void thePacketFilesAreConfirmedAtTheNewestFormat() {
    assertEquals(
        FormatVersion.VERSION,
        new OldFormats(Script.FOLDER).newest(),
        "the format version has risen: follow the steps at the top of old-formats.txt");
  }

  @Test
  void onlyFilesAboutAFormatNameOne() throws IOException {
    for (var file : Script.all(Script.FOLDER)) {
      for (var entry : Script.read(file).entries()) {
        boolean names = entry.command().matches("format .*|\\w+ ClusterVersion .*");
        assertTrue(!names || Script.isNamed(file, "format-"), () -> file + ": " + entry.line());
      }
    }
  }

  @Test
  void eachFileWithAnOldFormatExists() throws IOException {
    var files = Script.all(Script.FOLDER).stream().map(Script::name).collect(Collectors.toSet());
    assertEquals(Set.of(), Sets.difference(new OldFormats(Script.FOLDER).files(), files));
  }
}
