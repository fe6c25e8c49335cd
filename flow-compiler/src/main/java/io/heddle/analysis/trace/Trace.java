package io.heddle.analysis.trace;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.pipeline.Bounds;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.UnitKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The complete trace of one packet.
 *
 * @param hops visited hosts in order, beginning with the first
 * @param learned what the switches have learned afterwards
 */
public record Trace(List<Hop> hops, LearnedState learned) {
  public Trace {
    hops = List.copyOf(hops);
  }

  /**
   * One arrival at one host.
   *
   * @param ofport port through which the packet arrived
   * @param tunnel metadata from the tunnel
   * @param effort cost for the switch
   * @param failure why the switch dropped the packet; it then sends nothing, whatever the steps
   *     contain
   */
  public record Hop(
      TracedNetwork.Host host,
      int ofport,
      Optional<Tunnelled> tunnel,
      Packet packet,
      List<Step> steps,
      ProcessingCost effort,
      Optional<String> failure) {
    public Hop {
      steps = List.copyOf(steps);
    }

    /** All steps, each followed by its inner steps. */
    public Stream<Step> allSteps() {
      return PacketResults.all(steps);
    }

    /** What the flow of one of its look-ups has decided. */
    public Optional<Decided> decided(Looked looked) {
      return PacketResults.decided(this, looked);
    }
  }

  /** One event in a switch; steps are in order. */
  public sealed interface Step {}

  /**
   * A table look-up.
   *
   * @param hit the matching flow; empty if none matched
   * @param conflicts other matching flows of the same priority with another effect: the switch may
   *     take any of them
   * @param registers registers that were not 0 at this point
   */
  public record Looked(
      Table table, Optional<Hit> hit, List<Flow> conflicts, Map<Field, Bits> registers)
      implements Step {}

  /**
   * A matching flow. A learned flow has the origin of the flow that learned it.
   *
   * @param cause the cause that the flow itself declares for dropping or rejecting the packet
   */
  public record Hit(
      Flow.Key key,
      List<Action> actions,
      Optional<Table> next,
      UnitKey origin,
      long cookie,
      Optional<Decision> decision,
      Optional<DropCause> cause) {}

  /** A register or header was changed. */
  public record Changed(Action action) implements Step {}

  /** A look-up after which the flow continues. */
  public record Resubmitted(Table table, List<Step> steps) implements Step {}

  /** Steps of a copy. */
  public record Copied(List<Step> steps) implements Step {}

  /**
   * The packet went through connection tracking.
   *
   * @param connection the resulting state, in ovs-ofctl's notation for ct_state
   * @param steps steps of the copy that returned from connection tracking; empty if there was none
   */
  public record Tracked(Action.Ct action, String connection, List<Step> steps) implements Step {}

  /** The datapath sent a copy back too often. */
  public record Exhausted() implements Step {
    static final String WHY =
        "more than "
            + Bounds.RECIRCULATIONS
            + " connection look-ups on this host; update Open vSwitch there to 3.3 or later, or"
            + " move the gateway to another host";
  }

  /** Connection tracking could not store the packet's connection, and dropped the packet. */
  public record Clashed(Action.Ct action) implements Step {
    static final String WHY = "a translated connection has the same addresses and ports";
  }

  public record LearnedFlow(LearnedState.Entry entry) implements Step {}

  public record Delivered(int ofport, TracedNetwork.Wire.Interface to, Packet packet)
      implements Step {}

  /**
   * The packet was sent to another host.
   *
   * @param key the VNI
   * @param ports the Geneve option with the ports; 0 if there is none
   */
  public record Tunnelled(
      UUID from, int ofport, TracedNetwork.Wire.Tunnel tunnel, long key, long ports, Packet packet)
      implements Step {
    public int inport() {
      return (int) (ports >>> Short.SIZE);
    }

    public int outport() {
      return (int) ports & 0xffff;
    }
  }

  /**
   * The packet was sent to the controller, unless its meter's limit is exceeded.
   *
   * @param registers registers that were not 0 at this point
   */
  public record Punted(Action.Punt why, Packet packet, Map<Field, Bits> registers)
      implements Step {}

  /**
   * A capture got a copy.
   *
   * @param registers registers that were not 0 at this point
   */
  public record Captured(UUID capture, Map<Field, Bits> registers) implements Step {}

  /** The TTL had expired, so the flow ended. */
  public record Expired() implements Step {}

  /** The packet was not sent, because it arrived through this port. */
  public record Suppressed(int ofport) implements Step {}

  /** The packet was sent to a port that does not exist on the host. */
  public record Lost(int ofport) implements Step {}

  /** A packet that left the network. */
  public record Delivery(
      TracedNetwork.Host host, int ofport, TracedNetwork.Wire.Interface to, Packet packet) {
    /** Whether it left for a VTEP of EVPN. */
    public boolean toVtep() {
      return host.wires().get(ofport) instanceof TracedNetwork.Wire.Vteps;
    }
  }

  /** A packet-in. */
  public record Handover(
      TracedNetwork.Host host, Action.Punt why, Packet packet, Map<Field, Bits> registers) {}

  /**
   * What a flow decided about the packet, such as whether an access rule accepts it.
   *
   * @param isolated the port, if the flow is for all pods that policies isolate
   */
  public record Decided(
      TracedNetwork.Host host, Table table, Decision decision, Optional<PortKey> isolated) {}

  /** The tunnel keys of a switch and one of its ports. */
  public record PortKey(long datapath, int port) {}

  /**
   * Where and why a packet was dropped.
   *
   * @param datapath tunnel key of the switch or router; empty outside of them
   * @param cause that of the flow, or else that of the table
   * @param why details for people; may be empty
   */
  public record Drop(
      TracedNetwork.Host host,
      Optional<Long> datapath,
      Optional<Table> table,
      Optional<UnitKey> by,
      DropCause cause,
      String why) {
    Drop because(DropCause other) {
      return new Drop(host, datapath, table, by, other, why);
    }
  }

  /** All packets that left the network, in order. */
  public List<Delivery> deliveries() {
    return hops.stream().flatMap(PacketResults::deliveries).toList();
  }

  /** Whether the packet itself left the network, and not only copies for mirrors. */
  public boolean delivered() {
    return !arrivals().isEmpty();
  }

  /** Where the packet itself left the network, without copies for mirrors. */
  public List<Delivery> arrivals() {
    var copies = hops.stream().flatMap(PacketResults::mirrored).collect(Collectors.toSet());
    return hops.stream()
        .filter(hop -> hop.failure().isEmpty() && hop.tunnel().filter(copies::contains).isEmpty())
        .flatMap(hop -> PacketResults.arrivals(hop))
        .toList();
  }

  /** The packets that went to remote chassis, where the trace ends. */
  public List<Tunnelled> departures() {
    return hops.stream()
        .flatMap(PacketResults::sent)
        .filter(Tunnelled.class::isInstance)
        .map(Tunnelled.class::cast)
        .filter(sent -> sent.tunnel().remote())
        .toList();
  }

  /** All packet-ins, in order. */
  public List<Handover> handovers() {
    return hops.stream().flatMap(PacketResults::handovers).toList();
  }

  /**
   * Hosts on which the packet ended without leaving through a port or reaching the controller, with
   * the reasons.
   */
  public List<Drop> drops() {
    return hops.stream().flatMap(PacketResults::drops).distinct().toList();
  }

  /** All decisions of rows and their defaults, in order. */
  public List<Decided> decisions() {
    return hops.stream().flatMap(PacketResults::decisions).distinct().toList();
  }

  /** Look-ups in which several flows may apply. The compiler must not create such flows. */
  public List<Looked> ambiguities() {
    return hops.stream()
        .flatMap(hop -> PacketResults.all(hop.steps()))
        .filter(Looked.class::isInstance)
        .map(Looked.class::cast)
        .filter(looked -> !looked.conflicts().isEmpty())
        .toList();
  }

  /** The lookups in flow tables on all hosts. */
  public Stream<Looked> lookups() {
    return hops.stream()
        .flatMap(Hop::allSteps)
        .filter(Looked.class::isInstance)
        .map(Looked.class::cast);
  }
}
