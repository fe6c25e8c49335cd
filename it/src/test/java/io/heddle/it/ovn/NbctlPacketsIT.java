package io.heddle.it.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.collect.Sets;
import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Flow;
import io.heddle.it.oracle.PlayedFiles;
import io.heddle.it.packets.PacketFiles;
import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.packets.Edits;
import io.heddle.packets.Script;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * The networks of the packet tests, created and changed by ovn-nbctl alone. After each line, all
 * hosts have the same flows as if the rows had been written as they are in the file, and packets
 * are delivered as it says.
 */
class NbctlPacketsIT {
  /**
   * These use columns, values or tables that ovn-nbctl of OVN 23.03 does not have, a meter without
   * a band, which OVN refuses, or flows that contain the UUID of a row. In balancer-templates, a
   * line changes nothing.
   */
  private static final Set<String> OTHERS =
      Set.of(
          "acl-corners.packets",
          "acl-decisions.packets",
          "acl-group-flags.packets",
          "acl-log.packets",
          "acl-one-sided-others.packets",
          "acl-pass-ties.packets",
          "acl-replaced-rules.packets",
          "acl-sample.packets",
          "acl-tiers.packets",
          "balancer-event.packets",
          "balancer-routers-options.packets",
          "balancer-selection.packets",
          "balancer-templates.packets",
          "chassis-resident.packets",
          "containers-mirrors.packets",
          "dhcp-relay.packets",
          "domain-sets.packets",
          "explanations-names.packets",
          "functions-floods.packets",
          "functions-groups.packets",
          "functions-links.packets",
          "functions-networks.packets",
          "functions-routers.packets",
          "functions-senders.packets",
          "functions-services.packets",
          "functions-unknown.packets",
          "functions.packets",
          "health-ports.packets",
          "moved-connections.packets",
          "mirrors-links.packets",
          "mirrors-rules.packets",
          "mirrors-same-mac.packets",
          "mirrors.packets",
          "nat-floating-ports.packets",
          "multicast.packets",
          "nat-changes.packets",
          "nat-errors.packets",
          "nat-faulty.packets",
          "nat-matches-gateway-replies.packets",
          "nat-matches-gateway-routers.packets",
          "nat-matches-stateless.packets",
          "nat-matches.packets",
          "nat-values.packets",
          "observation.packets",
          "protocol-limits.packets",
          "qos-marks.packets",
          "qos.packets",
          "router-chains.packets",
          "router-selection.packets",
          "router-shared-chains.packets",
          "virtual-addresses.packets");

  /**
   * A fifth of the files, which use most of the columns and options that occur in any. {@link
   * NbctlPacketsSoak} plays all. The dots end the names.
   */
  private static final String USUAL =
      "acl-cases-gateways.,acl-odd-values.,acl-without-effect.,balancer-health.,"
          + "balancer-ports.,balancer-stateless.,balancer-stateless-rules.,balancer-userspace.,"
          + "deleted-owners.,dhcp.,dhcp-cases.,dhcp-machines.,dns.,encapsulation-direct.,"
          + "explanations-causes.,flooding.,forwarding-groups.,gateway-mtu.,gateway-problems.,"
          + "isolation.,local-ports.,migration.,multicast-relay.,nat-conditions.,"
          + "provider-l2gateway.,qos-queues.,qos-templates.,requested-keys.,"
          + "router-advertisements.,router-bindings.,router-marks.,router-problems.,"
          + "router-symmetric.,router-watched.,senders.,switch-options.,transit-switch.,"
          + "virtual-ports.,vlan-stacks.";

  /** One of so many other files is played too. */
  private static final int SAMPLE = 32;

  /** A run takes one of so many of all these. */
  private static final int PART = 3;

  /** Rows created by ovn-nbctl have random UUIDs. */
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /** All tables of OVN 23.03 except NB_Global, which changes with each run of ovn-nbctl. */
  private static final String LISTING =
      Schema.rows().kinds().stream()
          .filter(kind -> kind.isKnown(ReplayRules.OVN_23_03) && !kind.options().getSouthbound())
          .map(kind -> kind.options().getOvnTable())
          .filter(table -> !table.isEmpty() && !table.equals("NB_Global"))
          .sorted()
          .map(table -> "list " + table)
          .collect(Collectors.joining(" -- "));

  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    var candidates = Depth.isComplete() ? possible() : PlayedFiles.WITH_NBCTL.among(possible());
    var files = PacketFiles.withSample("NbctlPacketsIT", USUAL, candidates, SAMPLE);
    return tests(Rotation.share("NbctlPacketsIT", files, PacketFiles.areChosen() ? 1 : PART));
  }

  /** Returns the files that ovn-nbctl can build. */
  static List<Path> possible() throws IOException {
    return PacketFiles.named("").stream().filter(NbctlPacketsIT::isPossible).toList();
  }

  private static boolean isPossible(Path file) {
    return !OTHERS.contains(file.getFileName().toString());
  }

  static Stream<DynamicTest> tests(List<Path> chosen) {
    var files = chosen.stream().filter(NbctlPacketsIT::isPossible);
    return PacketFiles.tests(files.toList(), NbctlPacketsIT::play);
  }

  private static void play(Script script) throws Exception {
    var file = script.path();
    var byRows = new ByRows();
    try (var store = new NbctlStore()) {
      var byCommands = new TestScene(store.valid(), TestScene.Witness.NOBODY);
      var answered = new ArrayList<Script.Entry>();
      for (var entry : script.entries()) {
        answered.add(script.play(entry, byCommands));
        if (!entry.asks() && !entry.command().isEmpty()) {
          byRows.perform(entry.command());
          var differences = differences(byRows.flows(), flows(byCommands.network()));
          assertEquals("", differences, () -> file + ":" + entry.number() + ": " + entry.line());
        }
      }
      assertEquals(masked(script.text()), masked(script.with(answered).text()));
      byRows.assertListedAs(store.nbctl());
    }
  }

  /** The network built directly from the rows in the file. */
  private static final class ByRows {
    private final MemoryStore store = new MemoryStore();
    private final Network network = Network.of(Features.ALL, store.snapshot());

    ByRows() {
      store.valid().subscribe(network::update);
    }

    void perform(String command) {
      for (var operations : Edits.read(store.snapshot(), command)) {
        store.commit(Edit.observation(operations)).join();
      }
    }

    Map<String, Set<Flow>> flows() {
      return NbctlPacketsIT.flows(network);
    }

    /** ovn-nbctl lists rows written by other clients in the same way as its own. */
    void assertListedAs(Nbctl other) throws CannotListenException {
      try (var door = NbctlStore.door(store)) {
        var own = new Nbctl(door.address().getPort()).run(LISTING);
        var others = other.run(LISTING);
        assertEquals(
            ComparableOutput.of(LISTING, own.output()),
            ComparableOutput.of(LISTING, others.output()),
            own::output);
        assertFalse(own.output().contains("WARN"), own::output);
      }
    }
  }

  /** All flows by chassis name. */
  private static Map<String, Set<Flow>> flows(Network network) {
    var kind = Schema.rows().kind(Chassis.class);
    var flows = new TreeMap<String, Set<Flow>>();
    for (var chassis : network.chassis()) {
      var of = new HashSet<Flow>();
      network.plan(chassis).forEach(unit -> of.addAll(unit.flows()));
      flows.put(network.snapshot().row(kind, chassis).map(Row::name).orElseThrow(), of);
    }
    return flows;
  }

  private static String differences(
      Map<String, Set<Flow>> expected, Map<String, Set<Flow>> actual) {
    assertEquals(expected.keySet(), actual.keySet());
    var text = new StringBuilder();
    expected.forEach(
        (host, flows) -> {
          tell(text, host + " lacks ", Sets.difference(flows, actual.get(host)));
          tell(text, host + " has ", Sets.difference(actual.get(host), flows));
        });
    return text.toString();
  }

  private static void tell(StringBuilder text, String what, Set<Flow> flows) {
    flows.forEach(flow -> text.append(what).append(flow).append('\n'));
  }

  private static String masked(String text) {
    return UUID.matcher(text).replaceAll("UUID");
  }
}
