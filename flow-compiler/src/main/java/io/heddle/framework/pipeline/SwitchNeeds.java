package io.heddle.framework.pipeline;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.flow.Stage;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * The optional steps that the frames of a switch pass. Topics request steps ({@link #of}), and the
 * topics that forward frames ask which steps a switch has ({@link Need#in}), so neither depends on
 * the other. A switch has flows only for the steps that it needs.
 */
public final class SwitchNeeds {
  /** The needs of each switch. */
  public static final Relation<UUID, Need> NEEDS = Relation.union("NEEDS_OF_SWITCHES");

  private SwitchNeeds() {}

  /** A step, or a property of one. */
  public enum Need {
    /** Frames that enter by a port are filtered, tracked or marked. */
    ENTERING,
    /** Frames that leave by a port are filtered, tracked or marked. */
    LEAVING,
    /** Connections are tracked. */
    TRACKING,
    /** QoS rules match the state of connections, so no port may skip their tracking. */
    CONNECTION_STATES,
    /** Connections to services are balanced. */
    SERVICES,
    /** Some of them take all ports of their address. */
    SERVICES_WITHOUT_PORT,
    /** Frames that leave must still have the port that they came in by. */
    SENDERS,
    /** Rules may keep frames out because of that port. */
    REFUSED_SENDERS,
    /** Rules for frames that leave name ports, so each port on a frame's way must apply them. */
    NAMED_PORTS,
    /** Rejected packets are answered; see {@link RejectedPackets}. */
    REJECTIONS,
    /** Frames that enter are marked, or their rate is limited. */
    MARKED_ENTERING,
    /** The rate of frames that leave is limited. */
    LIMITED_LEAVING,
    /** The controller reads the DNS queries that enter. */
    NAMES,
    /** Packets from routers are copied, for mirrors or counters. */
    ROUTER_COPIES,
    /** Packets from and to routers are counted; see {@link Counting}. */
    COUNTING,
    /** Packets from routers may be on their way to a gateway that speaks OVN's dialect. */
    REDIRECTED;

    /** Whether a switch has this need. The caller runs again only if that changes. */
    public boolean in(UUID logicalSwitch, Reads network) {
      return network.ask(new Has(logicalSwitch, this));
    }
  }

  private record Has(UUID logicalSwitch, Need need) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.related(NEEDS, logicalSwitch).contains(need);
    }
  }

  /** Creates a part of {@link #NEEDS}, which a feature must export. */
  public static Relation<UUID, Need> of(
      String name, Domain<UUID> switches, BiFunction<UUID, Reads, Set<Need>> needs) {
    return NEEDS.part(
        Relation.ofSubjects(
            name, switches, (uuid, network) -> needs.apply(uuid, network).stream()));
  }

  private record SortsRouted(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var needs = network.related(NEEDS, logicalSwitch);
      return needs.contains(Need.ROUTER_COPIES) || needs.contains(Need.REDIRECTED);
    }
  }

  /** The stage where packets from routers enter a switch. */
  public static Stage afterRouters(UUID logicalSwitch, Reads network) {
    return network.ask(new SortsRouted(logicalSwitch))
        ? Stage.FROM_ROUTERS
        : entrance(logicalSwitch, network);
  }

  /** The stage where these packets continue after they were copied for mirrors. */
  public static Stage entrance(UUID logicalSwitch, Reads network) {
    if (Need.ENTERING.in(logicalSwitch, network)) {
      return Stage.FILTER;
    }
    return Need.NAMES.in(logicalSwitch, network) ? Stage.QUESTIONS : Stage.LOOKUP;
  }
}
