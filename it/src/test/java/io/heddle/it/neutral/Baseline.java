package io.heddle.it.neutral;

import io.heddle.analysis.trace.Hashes;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.packet.Packet;
import io.heddle.it.compare.OpenConnections;
import io.heddle.model.MemoryStore;
import io.heddle.model.net.Address;
import io.heddle.packets.Script;
import io.heddle.packets.TestScene;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.PortGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A packet file with its results before any neutral option is added.
 *
 * @param hashes those by which the switches have chosen
 * @param invalid for each packet, whether connection tracking found it invalid or took too many
 *     passes
 * @param refusing the names of the ports that at some time have an ACL that may refuse a reply
 */
record Baseline(Script script, Hashes hashes, List<Boolean> invalid, Set<String> refusing) {
  static Baseline ofFile(Path file) throws IOException {
    var all = Script.read(file);
    var notes = new Notes();
    var scene = new TestScene(new MemoryStore(), notes);
    // Other questions remain as points at which the hosts get the changes so far.
    var commands =
        all.entries().stream()
            .filter(entry -> !entry.command().isEmpty())
            .map(entry -> entry.asks() && !entry.sends() ? settling(entry) : entry);
    var played = all.with(commands.toList()).play(scene);
    return new Baseline(played, Hashes.FIRST, notes.invalid, notes.refusing);
  }

  static Baseline ofNetwork(long seed, OpenConnections.Shape shape) {
    var notes = new Notes();
    var scene = new TestScene(new MemoryStore(), notes);
    var hashes = shape.choices() ? new DrawnHashes(seed) : Hashes.FIRST;
    scene.chooseBy(hashes);
    var script = Script.parse(Path.of("network"), OpenConnections.play(seed, shape, scene));
    return new Baseline(script, hashes, notes.invalid, notes.refusing);
  }

  private static Script.Entry settling(Script.Entry question) {
    return new Script.Entry(question.number(), "problems", "problems", List.of());
  }

  private static final class Notes implements TestScene.Witness {
    private final List<Boolean> invalid = new ArrayList<>();
    private final Set<String> refusing = new HashSet<>();
    private long revision = -1;

    @Override
    public void sent(
        TestScene scene, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {
      note(trace);
    }

    @Override
    public void sentByVtep(
        TestScene scene,
        TracedNetwork.Host host,
        Address vtep,
        int vni,
        Packet packet,
        Trace trace) {
      note(trace);
    }

    private void note(Trace trace) {
      invalid.add(
          trace.hops().stream().flatMap(Trace.Hop::allSteps).anyMatch(Notes::failsTracking));
    }

    private static boolean failsTracking(Trace.Step step) {
      return step instanceof Trace.Exhausted
          || (step instanceof Trace.Tracked ct && ct.connection().contains("+inv"));
    }

    @Override
    public void settled(TestScene scene) {
      var rows = scene.snapshot();
      if (rows.revision() == revision) {
        return;
      }
      revision = rows.revision();
      boolean byDefault =
          rows.values(NbGlobal.class).anyMatch(row -> row.containsOptions("default_acl_drop"));
      var ports = rows.values(LogicalSwitchPort.class).toList();
      for (var acl : rows.values(Acl.class).toList()) {
        if (byDefault || !acl.getAction().startsWith("allow")) {
          var switches = new HashSet<>(acl.getSwitchesList());
          for (var group : acl.getPortGroupsList()) {
            var name = rows.get(PortGroup.class, UUID.fromString(group)).orElseThrow().getName();
            var members = ports.stream().filter(port -> port.getPortGroupsList().contains(group));
            if (!byDefault && isOnlyAbout(name, acl.getMatch())) {
              members.forEach(port -> refusing.add(port.getName()));
            } else {
              members.forEach(port -> switches.add(port.getLogicalSwitch()));
            }
          }
          ports.stream()
              .filter(port -> switches.contains(port.getLogicalSwitch()))
              .forEach(port -> refusing.add(port.getName()));
        }
      }
    }

    private static boolean isOnlyAbout(String group, String match) {
      return Stream.of("inport", "outport")
          .anyMatch(port -> match.equals(port + " == @" + group + " && ip"));
    }
  }
}
