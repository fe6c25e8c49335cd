package io.heddle.feature.mirror;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Whereabouts;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.v1.Capture;
import io.heddle.v1.Mirror;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Copies of the packets that ports send and receive. The features that take packets from a port or
 * deliver them to it add these actions there, so that copies are as the port sees the packet.
 */
public final class Mirroring {
  private static final Action SENT = Action.clone(resubmit(Stage.SENT_COPIES));

  private Mirroring() {}

  /**
   * The columns of a mirror that matter to its ports.
   *
   * @param key its mirror_key, or the capture_key of a capture
   * @param sink the name of the logical port that gets the copies, if it is one
   */
  public record Use(int key, boolean sent, boolean received, Optional<String> sink) {
    /** Whether a port's packets are copied at all. The copies themselves are not. */
    public boolean copies(Port port) {
      return !sink.equals(Optional.of(port.name()));
    }
  }

  public record UseOf(UUID mirror) implements Query<Use> {
    @Override
    public Use answer(Reads network) {
      var found = network.get(Mirror.class, mirror);
      if (found.isEmpty()) {
        int key = network.get(Capture.class, mirror).orElseThrow().getCaptureKey();
        return new Use(key, true, true, Optional.empty());
      }
      var row = found.get();
      var filter = row.getFilter();
      return new Use(
          row.getMirrorKey(),
          !filter.equals("to-lport"),
          !filter.equals("from-lport"),
          row.getType().equals("lport") ? Optional.of(row.getSink()) : Optional.empty());
    }
  }

  /** The keys of the mirrors that copy what a port sends. */
  public static List<Integer> senders(Port port, Reads network) {
    return uses(port, network).filter(Use::sent).map(Use::key).sorted().toList();
  }

  /** The keys of the mirrors that copy what a port receives. */
  public static List<Integer> receivers(Port port, Reads network) {
    return uses(port, network).filter(Use::received).map(Use::key).sorted().toList();
  }

  private static Stream<Use> uses(Port port, Reads network) {
    return port.mirrors().stream()
        .map(mirror -> network.ask(new UseOf(mirror)))
        .filter(use -> use.copies(port));
  }

  /** Copies a packet that has just come from the port. None if no mirror needs it. */
  public static List<Action> sent(Port port, Reads network) {
    return senders(port, network).isEmpty() ? List.of() : List.of(SENT);
  }

  /** Copies a packet that is about to reach the port. None if no mirror needs it. */
  public static List<Action> received(Port port, Reads network) {
    return receivers(port, network).isEmpty()
        ? List.of()
        : List.of(Action.clone(load(Field.OUTPORT, port.key()), resubmit(Stage.RECEIVED_COPIES)));
  }

  /** Sends a packet to the port by an interface, and copies it if a mirror needs that. */
  public static Action output(Port port, int ofport, Reads network) {
    var output = Action.output(ofport);
    var copies = received(port, network);
    return copies.isEmpty()
        ? output
        : new Action.Clone(Stream.concat(copies.stream(), Stream.of(output)).toList());
  }

  /** The same for the port that leads to a physical network, with its queue. */
  public static Action output(Uplinks.Uplink uplink, Reads network) {
    var output =
        output(network.ask(new PortOf(uplink.port())).orElseThrow(), uplink.ofport(), network);
    return uplink.queue() == 0 ? output : Action.clone(new Action.Queue(uplink.queue()), output);
  }

  /** Ports with mirrors, each mapped to itself. */
  public static final Relation<UUID, UUID> MIRRORED_PORTS =
      ofPorts("MIRRORED_PORTS", port -> List.of(new Pair<>(port.uuid(), port.uuid())));

  /** Ports of a switch that have mirrors and lead to routers. */
  public static final Relation<UUID, UUID> MIRRORED_ROUTERS =
      ofPorts(
          "MIRRORED_ROUTERS",
          port ->
              port.behind() == Behind.ROUTER
                  ? List.of(new Pair<>(port.logicalSwitch(), port.uuid()))
                  : List.of());

  /** Switches with ports that a mirror copies. */
  public static final Relation<UUID, UUID> SWITCHES_OF_MIRROR =
      ofPorts(
          "SWITCHES_OF_MIRROR",
          port ->
              port.mirrors().stream()
                  .map(mirror -> new Pair<>(mirror, port.logicalSwitch()))
                  .toList());

  /** Chassis with ports that a mirror copies. */
  public static final Relation<UUID, UUID> CHASSIS_OF_MIRROR =
      new Relation<>(
          "CHASSIS_OF_MIRROR",
          BoundPorts.WHEREABOUTS,
          (Whereabouts port) ->
              port.placed()
                  .filter(placed -> !placed.port().mirrors().isEmpty())
                  .map(
                      placed ->
                          placed.port().mirrors().stream()
                              .map(mirror -> new Pair<>(mirror, placed.binding().chassis()))
                              .toList())
                  .orElse(List.of()));

  private static final Relation<UUID, Need> NEEDS =
      SwitchNeeds.of(
          "NEEDS_OF_MIRRORS",
          Domain.keys(MIRRORED_ROUTERS),
          (uuid, network) ->
              ofRouters(uuid, network).isEmpty() ? Set.of() : Set.of(Need.ROUTER_COPIES));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          MIRRORED_PORTS,
          MIRRORED_ROUTERS,
          SWITCHES_OF_MIRROR,
          CHASSIS_OF_MIRROR,
          NEEDS,
          CaptureFlows.OF_CHASSIS);

  private static Relation<UUID, UUID> ofPorts(
      String name, Function<Port, Collection<Pair<UUID, UUID>>> pairs) {
    return new Relation<UUID, UUID>(
        name,
        Topology.PORTS,
        (Optional<Port> port) ->
            port.filter(p -> !p.mirrors().isEmpty()).map(pairs).orElse(List.of()));
  }

  /** The ports of a switch by which routers send packets that mirrors copy. */
  public static List<Port> ofRouters(UUID logicalSwitch, Reads network) {
    return network.related(MIRRORED_ROUTERS, logicalSwitch).stream()
        .sorted()
        .map(port -> network.ask(new PortOf(port)).orElseThrow())
        .filter(port -> !senders(port, network).isEmpty())
        .toList();
  }
}
