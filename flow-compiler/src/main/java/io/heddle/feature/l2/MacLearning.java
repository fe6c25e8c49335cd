package io.heddle.feature.l2;

import com.google.common.hash.Hashing;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.StatefulActions.Learn;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.PortVlans.Passes;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Segments.Linked;
import io.heddle.framework.topology.Segments.PeerOf;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Learns the MAC addresses behind ports that have the address "unknown". Each chassis learns by
 * itself, from the frames that such ports send, and then sends frames for a learned address only to
 * its port. VXLAN does not carry the port, so an address heard by VXLAN is learned as being
 * somewhere on the sending chassis.
 *
 * <p>The same holds for frames that came into the switch by a link to another switch: they entered
 * the network at the sending chassis, which therefore knows where the address is. Frames that cross
 * the link on this chassis are learned at the link's port.
 *
 * <p>No address is learned at ports with lsp_learn_fdb=false, lsp_learn_mac=false or is-nf=true.
 * Switches with the option vlan-passthru learn the addresses of each VLAN separately. Addresses in
 * a physical network are learned only with localnet_learn_fdb=true.
 */
public final class MacLearning implements Feature {
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

  /** Ports of network functions. */
  private static final Domain<UUID> FUNCTION_ENDS = Topology.ports(Port::ofFunction);

  /** Seconds after which an address that sends nothing is forgotten; IEEE 802.1Q's default. */
  private static final int AGEING_SECONDS = 300;

  /** The longest time after which OpenFlow can remove a flow. */
  private static final int LONGEST_SECONDS = 0xffff;

  private static final String AGE = "fdb_age_threshold";

  /** Addresses learned from one port, or from the VXLAN peers of one switch, on one chassis. */
  private static final int ADDRESSES_LEARNED = 4_096;

  private static final long OWNER = 0xffff_ffff_ffffL;

  private static final int PRIORITY = 100;

  /** The VLAN ID, and the bit that is set if there is a tag. */
  private static final int VLAN_BITS = 13;

  private record NameOf(UUID logicalSwitch) implements Query<String> {
    @Override
    public String answer(Reads network) {
      return network.get(LogicalSwitch.class, logicalSwitch).orElseThrow().getName();
    }
  }

  /**
   * How a switch learns.
   *
   * @param vlans whether each VLAN has its own addresses
   * @param seconds until an address is forgotten; 0 for never
   */
  private record Memory(boolean vlans, int seconds) {}

  private record MemoryOf(UUID logicalSwitch) implements Query<Memory> {
    @Override
    public Memory answer(Reads network) {
      var row = network.get(LogicalSwitch.class, logicalSwitch).orElseThrow();
      return new Memory(network.ask(new Passes(logicalSwitch)), age(row).orElse(AGEING_SECONDS));
    }
  }

  /** Empty if the option is invalid. */
  private static Optional<Integer> age(LogicalSwitch row) {
    return Optional.of(row.getOtherConfigOrDefault(AGE, String.valueOf(AGEING_SECONDS)).strip())
        .filter(text -> NUMBER.matcher(text).matches())
        .map(text -> (int) Math.min(LONGEST_SECONDS, Long.parseLong(text)));
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(
            Domain.rows(LogicalSwitch.class, row -> row.containsOtherConfig(AGE)),
            MacLearning::report),
        Rule.forEach(Domain.keys(Uplinks.UPLINKS), MacLearning::emitUplink),
        Rule.forEach(BoundPorts.placed(Port::unknown), MacLearning::emitPort),
        Rule.forEach(Domain.keys(BoundPorts.UNKNOWN_CHASSIS_OF), MacLearning::emitSwitch),
        Rule.forEach(Domain.keys(Segments.LINKS_OF), MacLearning::emitLinked),
        Rule.forEach(Domain.keys(Segments.ENDS), MacLearning::emitLink),
        Rule.forEach(FUNCTION_ENDS, MacLearning::emitFunction));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitch.class, uuid).orElseThrow();
    if (age(row).isEmpty()) {
      out.problem(
          Impact.DEGRADED,
          "LogicalSwitch",
          row.getName(),
          "other_config:%s is not a number of seconds, so it is %d; set one"
              .formatted(AGE, AGEING_SECONDS));
    }
  }

  private static void emitUplink(Site site, Reads network, Emission.Sink out) {
    var uuid = network.first(Uplinks.UPLINKS, site).orElseThrow().port();
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    if (port.unknown()
        && row.getOptionsOrDefault("localnet_learn_fdb", "").equalsIgnoreCase("true")) {
      var memory = network.ask(new MemoryOf(site.logicalSwitch()));
      out.flow(
          new Layer.Host(site.chassis()),
          Flow.of(
                  Table.SWITCH_IN_LEARN,
                  100,
                  Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key()),
                  learn(port.name(), memory, new Spec.LoadField(Field.INPORT, Field.OUTPORT)))
              .proceed());
    }
  }

  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow();
    var port = placed.port();
    if (!port.learns()) {
      return;
    }
    var sent = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    var memory = network.ask(new MemoryOf(port.logicalSwitch()));
    var learn = learn(port.name(), memory, new Spec.LoadField(Field.INPORT, Field.OUTPORT));
    var learning = Flow.of(Table.SWITCH_IN_LEARN, 100, sent, learn).proceed();
    placed.hosts().forEach(layer -> out.flow(layer, learning));
    emitHeard(port, learn, network, out);
  }

  private static void emitLink(UUID uuid, Reads network, Emission.Sink out) {
    if (network.ask(new PeerOf(uuid)).isEmpty()) {
      return;
    }
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    var memory = network.ask(new MemoryOf(port.logicalSwitch()));
    out.flow(
        new Layer.Datapath(port.logicalSwitch()),
        Flow.of(
                Table.SWITCH_IN_LEARN,
                100,
                Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key()),
                learn(port.name(), memory, new Spec.LoadField(Field.INPORT, Field.OUTPORT)))
            .proceed());
    // OVN's hosts take only frames whose port the sender has found.
    if (!network.ask(new Remotes.InSegment(port.logicalSwitch()))) {
      emitHeard(port, learnSomewhere(port.name(), memory), network, out);
    }
  }

  /** Frames that have passed a network function come from the chassis of their real sender. */
  private static void emitFunction(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    if (port.behind() == Topology.Behind.VM
        && !network.related(BoundPorts.UNKNOWN_CHASSIS_OF, port.logicalSwitch()).isEmpty()) {
      var memory = network.ask(new MemoryOf(port.logicalSwitch()));
      emitHeard(port, learnSomewhere(port.name(), memory), network, out);
    }
  }

  /** Learns from frames of a port that arrive by Geneve. */
  private static void emitHeard(Port port, Action learn, Reads network, Emission.Sink out) {
    var layer = new Layer.Datapath(port.logicalSwitch());
    var sent = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    out.flow(layer, Flow.of(Table.TUNNEL_IN, TunnelInBands.LEARNING, sent, learn).proceed());
    if (network.ask(new Linked(port.logicalSwitch()))) {
      out.flow(
          layer,
          Flow.of(
                  Table.TUNNEL_IN,
                  TunnelInBands.LEARNING_AND_LOOKUP,
                  sent.and(Field.OUTPORT, ReservedPorts.SOMEWHERE),
                  learn)
              .then(Stage.LOOKUP));
    }
  }

  private static void emitLinked(UUID logicalSwitch, Reads network, Emission.Sink out) {
    if (network.related(BoundPorts.UNKNOWN_CHASSIS_OF, logicalSwitch).isEmpty()) {
      emitSwitch(logicalSwitch, network, out);
    }
  }

  private static void emitSwitch(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var fromVxlan =
        Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)))
            .and(Flag.LOOK_UP_AGAIN, true);
    out.flow(
        new Layer.Datapath(logicalSwitch),
        Flow.of(
                Table.TUNNEL_IN,
                TunnelInBands.LEARNING,
                fromVxlan,
                learnSomewhere(
                    network.ask(new NameOf(logicalSwitch)),
                    network.ask(new MemoryOf(logicalSwitch))))
            .then(Stage.LOOKUP));
  }

  private static Action learnSomewhere(String owner, Memory memory) {
    return learn(
        owner,
        memory,
        new Spec.LoadValue(Bits.of(ReservedPorts.SOMEWHERE), Field.OUTPORT),
        new Spec.LoadField(Field.CHASSIS, Field.CHASSIS));
  }

  /**
   * @param owner the name of the port or switch that the learned addresses belong to
   */
  private static Action learn(String owner, Memory memory, Spec... loads) {
    var specs =
        new ArrayList<Spec>(
            List.of(
                new Spec.MatchField(Field.DATAPATH, Field.DATAPATH),
                new Spec.MatchField(Field.ETH_SRC, Field.ETH_DST)));
    if (memory.vlans()) {
      specs.add(new Spec.MatchField(Field.VLAN_TCI, Field.VLAN_TCI, VLAN_BITS));
    }
    specs.addAll(List.of(loads));
    long bits = Hashing.farmHashFingerprint64().hashUnencodedChars(owner).asLong();
    return new Learn(
        Table.LEARNED, PRIORITY, memory.seconds(), ADDRESSES_LEARNED, specs, bits & OWNER);
  }
}
