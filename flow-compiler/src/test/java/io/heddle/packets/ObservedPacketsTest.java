package io.heddle.packets;

import static io.heddle.packets.ObservedReplay.OPTION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.MemoryStore;
import io.heddle.model.observation.Mark;
import io.heddle.model.observation.RowNames;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.StaticRoute;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The samples of observed packets. {@link Variant#OBSERVED} checks those of all packet files. */
class ObservedPacketsTest {
  private final ObservedReplay.LastTrace witness = new ObservedReplay.LastTrace();

  private List<String> samples(TestScene scene, String send) {
    scene.perform(send);
    var names = new HashMap<Integer, String>();
    Stream.of(Acl.class, StaticRoute.class, LogicalRouterPolicy.class)
        .flatMap(type -> scene.snapshot().rows(type).values().stream())
        .forEach(row -> names.put(Mark.number(row.uuid()), " " + RowNames.name(row)));
    return ObservedReplay.marks(witness.get(), true).stream()
        .map(mark -> mark.cause().text() + names.getOrDefault(mark.row(), ""))
        .toList();
  }

  /** Builds the network of the file, and returns its packets. */
  private static List<String> build(TestScene scene, String options) throws IOException {
    var sends = new ArrayList<String>();
    for (var entry : Script.read(Script.FOLDER.resolve("observation.packets")).entries()) {
      if (entry.command().startsWith("send")) {
        sends.add(entry.command());
      } else if (!entry.command().isEmpty()) {
        scene.perform(entry.command().replace(OPTION, options));
      }
    }
    return sends;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void firstPacketsAndDropsAreSampledWithTheirRows(boolean everywhere) throws IOException {
    var scene = new TestScene(new MemoryStore(), witness);
    var sends = build(scene, everywhere ? OPTION : "");
    if (!everywhere) {
      scene.perform("set LogicalSwitch s1 other_config.observe=true");
    }
    var sent = "allowed-from-port";
    assertEquals(
        List.of(
            List.of(sent, "allowed-to-port yes"),
            List.of(),
            List.of(sent, "dropped-to-port no"),
            List.of("security-of-sender"),
            List.of(sent, "allowed-to-port yes", "discarded 203.0.113.0/24 via discard"),
            List.of(sent, "allowed-to-port", "policy drop udp.dst==3"),
            List.of(sent, "unknown-mac"),
            List.of()),
        sends.stream().map(send -> samples(scene, send)).toList());
  }

  @Test
  void theDropsOfAHealthyNetworkAreNotSampled() throws IOException {
    var scene = new TestScene(new MemoryStore(), witness);
    build(scene, OPTION);
    var bfd = " ip 169.254.1.1 > 169.254.1.0 udp 49152 > 3784";
    var linkLocal = "send a eth 0a:0a > 33:33:00:00:00:02 ip6 fe80::1 > ";
    var solicitation = "send a eth 0a:0a > 33:33:ff:00:00:01 ip6 %s > ff02::1:ff00:1 icmp solicit ";
    for (var send :
        List.of(
            "send b eth 0a:0b > 0a:fe:40:00:40:02" + bfd,
            "send b eth 0a:0b > 0a:fe:88:00:60:02" + bfd,
            linkLocal + "ff02::2 icmp type 133 data 00000000",
            linkLocal + "ff02::16 icmp type 143 data 00000000",
            solicitation.formatted("::") + "fe80::1 bare")) {
      assertEquals(List.of(), samples(scene, send), send);
      assertFalse(ObservedReplay.marks(witness.get(), false).isEmpty(), send);
    }
    for (var forged :
        List.of(
            "send a eth 0a:0a > 0a:0b" + bfd,
            linkLocal + "ff02::1 icmp type 134 data 00000000",
            solicitation.formatted("fd00::9") + "fd00::1")) {
      assertEquals(List.of("security-of-sender"), samples(scene, forged), forged);
    }
  }

  @Test
  void otherSwitchesAreNotSampledAndNoFlowIsLeftBehind() throws IOException {
    var scene = new TestScene(new MemoryStore(), witness);
    var sends = build(scene, "");
    scene.perform("switch s2");
    scene.perform(sends.get(0));
    var before = scene.network().hashes().chassis();

    scene.perform("set LogicalSwitch s2 other_config.observe=true");
    sends.forEach(send -> assertEquals(List.of(), samples(scene, send), send));

    scene.perform("set LogicalSwitch s2 other_config.observe=false");
    assertEquals(before, scene.network().hashes().chassis());
  }
}
