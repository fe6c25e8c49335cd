package io.heddle.packets;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.model.MemoryStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Planted faults for {@link FlagPaths}, which {@link PacketsTest} applies to all networks. */
class FlagPathsTest {
  @ParameterizedTest
  @CsvSource({
    "INCOMPLETE,      router",
    "HAS_OPTION,      router",
    "KERNEL_ERROR,    router",
    "SWITCH_SEARCHES, balancer",
    "FROM_STANDBY,    gateway-failover",
    "SECOND_MAC,      gateway-kernel"
  })
  void findsAMissingClear(Flag flag, String file) throws IOException {
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    var script = Script.read(Script.FOLDER.resolve(file + ".packets"));
    script.entries().stream()
        .filter(entry -> !entry.asks())
        .forEach(entry -> script.play(entry, scene));
    var network = scene.network();
    var hosts = network.chassis().stream().map(host -> Checks.flows(network, host)).toList();
    hosts.forEach(FlagPaths::check);
    assertFault(
        flag.name(),
        () -> {
          for (var flows : hosts) {
            FlagPaths.check(flows.stream().map(flow -> without(clear(flag), flow)).toList());
          }
        });
  }

  private static Flow without(Action omitted, Flow flow) {
    return flow.with(
        flow.match(), flow.actions().stream().filter(one -> !one.equals(omitted)).toList());
  }

  @Test
  void followsLoopsToEarlierTables() {
    var announced =
        Flow.of(Table.SPEAK, 1, Match.ALL, set(Flag.SECOND_MAC), resubmit(Stage.SWITCH_ADMISSION));
    var admitted = Flow.of(Table.SWITCH_IN_ADMISSION, 1, Match.ALL).then(Stage.BALANCING);
    FlagPaths.check(List.of(announced));
    assertFault(
        "SECOND_MAC is still set in SWITCH_IN_SERVICES",
        () -> FlagPaths.check(List.of(announced, admitted)));
  }

  @Test
  void followsReturnsFromResubmitsButNotFromClones() {
    var callee = Flow.of(Table.SPEAKER, 1, Match.ALL, set(Flag.SECOND_MAC));
    var call = resubmit(Stage.SPEECH);
    var cloning = Flow.of(Table.LOCATE, 1, Match.ALL, Action.clone(call)).then(Stage.TRANSMISSION);
    FlagPaths.check(List.of(callee, cloning));
    var calling = cloning.with(Match.ALL, List.of(call));
    assertFault(
        "SECOND_MAC is still set in UPLINK", () -> FlagPaths.check(List.of(callee, calling)));
  }

  @Test
  void aFlagThatOutlivesAPassNeedsAReleasedNumber() {
    var pass = new Action.Recirculate();
    FlagPaths.check(List.of(Flow.of(Table.TUNNEL_OUT, 1, Match.ALL, set(Flag.OWN_PASS), pass)));
    var unlisted = Flow.of(Table.SPEAK, 1, Match.ALL, set(Flag.SECOND_MAC), pass);
    assertFault("SECOND_MAC outlives a pass", () -> FlagPaths.check(List.of(unlisted)));
  }

  @Test
  void theControllerSetsNoSharedBit() {
    var packet = Packet.parse("eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 udp 1 > 2");
    var registers = Map.of(Flag.INCOMPLETE.field(), Flag.INCOMPLETE.bit());
    assertThrows(
        IllegalArgumentException.class, () -> new Injection(packet, registers, Stage.LOOKUP));
  }

  private static void assertFault(String beginning, Runnable check) {
    var fault = assertThrows(AssertionError.class, check::run).getMessage();
    assertTrue(fault.startsWith(beginning), fault);
  }
}
