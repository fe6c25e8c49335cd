package io.heddle.packets;

import static java.util.stream.Collectors.flatMapping;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.collect.Sets;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IpAddress;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.model.observation.Mark;
import io.heddle.model.observation.ObservationOptions;
import io.heddle.model.observation.RowNames;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.ObservedConnection.Verdict;
import io.heddle.v1.StaticRoute;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plays packet files with observation switched on. Packets must fare as the files say, and the
 * samples must agree with the drops that the tracer finds by itself. {@code -Dobserved.files=}
 * plays all files, and a list of prefixes those.
 */
class ObservedPacketsTest {
  private static final String FILES =
      System.getProperty(
          "observed.files", "observation,drop-samples,evpn.,explanations-causes,ovn-dialect");

  /** Without the property, one of so many other files is played too. */
  private static final int SAMPLE = 32;

  private static final String OPTION = " options.observe=true";

  /** These tables drop frames that another host delivers, or that have served their purpose. */
  private static final Set<Table> SPARE_COPIES =
      Set.of(
          Table.DIRECT_IN,
          Table.SWITCH_IN_ANSWER,
          Table.UPLINK,
          Table.RETURN,
          Table.SWITCH_LINK,
          Table.REPLICATE,
          Table.DELIVER,
          Table.SWITCH_OUT_STATELESS);

  private final List<Trace> traces = new ArrayList<>();
  private final TestScene.Witness witness =
      new TestScene.Witness() {
        @Override
        public void sent(
            TestScene scene, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {
          traces.clear();
          traces.add(trace);
        }

        @Override
        public void sentByVtep(
            TestScene scene,
            TracedNetwork.Host host,
            IpAddress vtep,
            int vni,
            Packet packet,
            Trace trace) {
          sent(scene, host, 0, packet, trace);
        }
      };

  /** The marks that the copies for {@link Table#OBSERVE} get. */
  private static List<Mark> marks(Trace trace, boolean sampled) {
    return trace.hops().stream()
        .flatMap(Trace.Hop::allSteps)
        .filter(Trace.Copied.class::isInstance)
        .map(step -> ((Trace.Copied) step).steps())
        .filter(
            steps ->
                steps.size() >= 2
                    && steps.get(steps.size() - 1) instanceof Trace.Resubmitted to
                    && to.table() == Table.OBSERVE
                    && (!sampled || takesSample(to)))
        .map(steps -> ((Action.Load) ((Trace.Changed) steps.get(0)).action()).value().low())
        .map(source -> Mark.read(source, 0).orElseThrow())
        .toList();
  }

  private static boolean takesSample(Trace.Resubmitted to) {
    return to.steps().stream()
        .flatMap(step -> step instanceof Trace.Looked in ? in.hit().stream() : Stream.empty())
        .flatMap(hit -> hit.actions().stream())
        .anyMatch(Action.Sample.class::isInstance);
  }

  private List<String> samples(TestScene scene, String send) {
    scene.perform(send);
    var names = new HashMap<Integer, String>();
    Stream.of(Acl.class, StaticRoute.class, LogicalRouterPolicy.class)
        .flatMap(type -> scene.snapshot().rows(type).values().stream())
        .forEach(row -> names.put(Mark.number(row.uuid()), " " + RowNames.name(row)));
    return marks(traces.get(0), true).stream()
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
      assertFalse(marks(traces.get(0), false).isEmpty(), send);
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

  @TestFactory
  Stream<DynamicTest> eachDropHasASampleAndPacketsFareAsBefore() throws IOException {
    var all = Script.all(Script.FOLDER);
    var sample =
        System.getProperty("observed.files") == null
            ? Rotation.share("ObservedPacketsTest", all, SAMPLE)
            : List.<Path>of();
    return all.stream()
        .filter(
            file ->
                sample.contains(file)
                    || Stream.of(FILES.split(",", -1)).anyMatch(name(file)::startsWith))
        .map(file -> DynamicTest.dynamicTest(name(file), () -> play(Script.read(file))));
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  private void play(Script script) {
    var scene = new TestScene(new MemoryStore(), witness);
    var faults = new ArrayList<String>();
    if (script.entries().stream().noneMatch(entry -> entry.command().contains("NbGlobal"))) {
      scene.perform("row NbGlobal" + OPTION);
    }
    for (var entry : script.entries()) {
      var command = entry.command();
      if (command.startsWith("send")) {
        assertEquals(withoutUuids(entry.expected()), withoutUuids(scene.perform(command)), command);
        assertEquals(Set.of(), rivalsOfMissFlows(scene), command);
        if (ObservationOptions.of(scene.snapshot()).everywhere()) {
          fault(traces.get(0)).ifPresent(fault -> faults.add(fault + " in line " + entry.number()));
        }
      } else if (!command.isEmpty()) {
        boolean global = command.startsWith("row NbGlobal") && !command.contains(OPTION);
        scene.perform(global ? command + OPTION : command);
      }
    }
    assertEquals(List.of(), faults);
  }

  /** The tables in which another feature has flows of the same priority as a miss flow. */
  private static Set<Table> rivalsOfMissFlows(TestScene scene) {
    var tables =
        scene.network().chassis().stream()
            .flatMap(scene.network()::plan)
            .collect(
                partitioningBy(
                    unit -> unit.key().feature().equals("Observation"),
                    flatMapping(
                        unit ->
                            unit.flows().stream().filter(f -> f.priority() == 0).map(Flow::table),
                        toSet())));
    return Sets.intersection(tables.get(true), tables.get(false));
  }

  /** One more row changes the UUIDs of all later ones. */
  private static List<String> withoutUuids(List<String> lines) {
    return lines.stream()
        .map(line -> line.replaceAll("[-0-9a-f]{36}|0x\\w{12,}|\\d{7,}", ""))
        .toList();
  }

  private static long lookUps(Trace trace, Table table) {
    return trace.hops().stream()
        .flatMap(Trace.Hop::allSteps)
        .filter(step -> step instanceof Trace.Looked in && in.table() == table)
        .count();
  }

  /** Copies of floods and mirrors may be dropped while the packet itself arrives. */
  private static Optional<String> fault(Trace trace) {
    var packet = trace.hops().get(0).packet();
    if ((packet.get(Field.ETH_DST).orElseThrow().low() & 0x0100_0000_0000L) != 0) {
      return Optional.empty();
    }
    var drops =
        marks(trace, false).stream()
            .map(Mark::cause)
            .filter(cause -> cause.verdict() != Verdict.ACCEPTED)
            .toList();
    if (trace.delivered()) {
      boolean copied =
          lookUps(trace, Table.PHYSICAL_OUT) > 1 || lookUps(trace, Table.TUNNEL_OUT) > 1;
      return drops.stream()
          .filter(cause -> cause.verdict() == Verdict.DROPPED)
          .filter(cause -> !copied && trace.drops().isEmpty())
          .findFirst()
          .map(cause -> "a delivered packet is sampled as " + cause);
    }
    // Open vSwitch itself drops the others, such as a frame to the port that it came by.
    return trace.drops().stream()
        .filter(drop -> drops.isEmpty() && List.of("", "no flow matched").contains(drop.why()))
        .filter(drop -> !SPARE_COPIES.contains(drop.table().orElseThrow()))
        .findFirst()
        .map(drop -> "no sample of a drop in " + drop.table().orElseThrow());
  }
}
