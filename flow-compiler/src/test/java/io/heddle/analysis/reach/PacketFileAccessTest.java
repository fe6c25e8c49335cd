package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.analysis.reach.network.AccessModel;
import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.PartAddresses;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.packets.FileChoice;
import io.heddle.packets.Script;
import io.heddle.packets.TestScene;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult.Verdict;
import io.heddle.v1.LogicalSwitchPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * No guard holds against a packet of the data files, which use all features. Each packet that opens
 * a connection and arrives gets a guard that says that it never does. {@code -Dpackets.files}
 * selects files.
 */
@Order(1)
class PacketFileAccessTest {

  /** The headers of a packet without VLAN tags and fragments, in the words of the data files. */
  private static final Pattern HEADERS =
      Pattern.compile(
          "eth \\S+ > (\\p{XDigit}{2}):\\S+ (ip6?) (\\S+) > (\\S+)(?: (?:ttl|hops) \\d+)? (?:(tcp|udp|sctp) (\\d+) > (\\d+)|icmp echo).*");

  /** A guard can be undecided, for example where a hash chooses a back end. */
  private static final double DECIDED_SHARE = 0.7;

  /** Shares vary between files, so a quick run always has this one. */
  private static final Path DECIDED_FILE = Script.FOLDER.resolve("acl-groups.packets");

  private final List<String> faults = new ArrayList<>();

  @Test
  void noGuardHoldsAgainstAPacketThatArrives() throws IOException {
    var files = FileChoice.forSlowChecks("PacketFileAccessTest", FileChoice.selected());
    var verdicts = HashMultiset.<Verdict>create();
    for (var file : files) {
      verdicts.addAll(play(file));
    }
    assertEquals("", String.join("\n", faults));
    if (!Depth.isQuick() && !FileChoice.isExplicit()) {
      assertDecided(verdicts);
    }
  }

  @Test
  void theGuardsOfASimpleFileAreDecided() throws IOException {
    assertDecided(play(DECIDED_FILE));
  }

  /** Otherwise an analysis that decides nothing would pass. */
  private static void assertDecided(Multiset<Verdict> verdicts) {
    System.out.println("Verdicts of the guards: " + verdicts);
    assertTrue(
        verdicts.count(Verdict.BROKEN) > DECIDED_SHARE * verdicts.size(), verdicts::toString);
  }

  /** Returns the verdicts of the guards. */
  private Multiset<Verdict> play(Path file) throws IOException {
    var witness = new Contradictions(Script.name(file), faults);
    var scene = new TestScene(new MemoryStore(), witness);
    var script = Script.read(file);
    script.entries().stream()
        .filter(entry -> !entry.asks() || entry.sends())
        .forEach(entry -> script.play(entry, scene));
    return witness.verdicts;
  }

  private static final class Contradictions implements TestScene.Witness {
    private final AccessModel model = UntimedAnalysis.model();
    private final String file;
    private final List<String> faults;
    private final Multiset<Verdict> verdicts = HashMultiset.create();

    Contradictions(String file, List<String> faults) {
      this.file = file;
      this.faults = faults;
    }

    @Override
    public void sent(
        TestScene scene, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {
      var sent = HEADERS.matcher(packet.toString());
      if (!sent.matches() || Integer.parseInt(sent.group(1), 16) % 2 == 1) {
        return;
      }
      var sender = ((TracedNetwork.Wire.Interface) host.wires().get(ofport)).logicalPort();
      var first =
          Tracer.trace(scene.fabric(), LearnedState.NOTHING, host.chassis(), ofport, packet);
      for (var arrival : first.arrivals()) {
        var receiver = arrival.to().logicalPort();
        if (!receiver.equals(sender) && isFor(receiver, arrival.packet(), packet, scene)) {
          var verdict = verdict(guard(sender, receiver, sent), scene);
          verdicts.add(verdict);
          if (verdict == Verdict.HOLDS) {
            faults.add(file + ": " + sender + " reaches " + receiver + " with " + packet);
          }
        }
      }
    }

    private Verdict verdict(Guard guard, TestScene scene) {
      return model
          .answer(Purpose.GUARDS, now -> now.ask(scene.snapshot(), new Judgement.Of(guard)))
          .result()
          .getVerdict();
    }

    /** Whether this is the packet that was sent, with a unicast address. */
    private boolean isFor(String receiver, Packet arrived, Packet sent, TestScene scene) {
      var headers = HEADERS.matcher(arrived.toString().replaceFirst(" vlan \\d+", ""));
      var ports = scene.snapshot().index(LogicalSwitchPort.class, "name", receiver);
      if (!headers.matches()
          || ports.isEmpty()
          || !arrived.get(Field.IP_PROTO).equals(sent.get(Field.IP_PROTO))) {
        return false;
      }
      var ip = Packets.subnet(Prefix.of(headers.group(4))).address();
      boolean tagged = arrived.toString().contains(" vlan ");
      var port = ports.iterator().next();
      return model.answer(
          Purpose.OTHER,
          now -> now.read(scene.snapshot(), network -> has(port, ip, tagged, network)));
    }

    /**
     * A packet for a port inside only passes a physical network, and a tagged one is for a
     * container.
     */
    private static boolean has(UUID uuid, Address ip, boolean tagged, Reads network) {
      var port = network.ask(new PortEnd.Of(uuid));
      var of = PortClass.of(uuid, network);
      if (of.type().isOutside()) {
        return network
            .ask(new PartAddresses.Outside(HeaderField.DESTINATION))
            .has(HeaderField.DESTINATION, ip);
      }
      return (!tagged || port.has(ip))
          && Packets.of(network).covered.has(HeaderField.DESTINATION, ip);
    }

    private static Guard guard(String sender, String receiver, Matcher packet) {
      var ip = packet.group(2).equals("ip") ? "ip4" : "ip6";
      var service =
          packet.group(5) == null
              ? (ip.equals("ip4") ? "icmp4.type == 8" : "icmp6.type == 128")
              : "%1$s.src == %2$s && %1$s.dst == %3$s"
                  .formatted(packet.group(5), packet.group(6), packet.group(7));
      return Guard.newBuilder()
          .setRule("never-reaches")
          .setFrom("port:" + sender)
          .setTo("port:" + receiver)
          .setMatch(
              "%1$s.src == %2$s && %1$s.dst == %3$s && %4$s"
                  .formatted(ip, packet.group(3), packet.group(4), service))
          .build();
    }
  }
}
