package io.heddle.framework.punt;

import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * The parts of the controller that packet-in handlers use.
 *
 * @param tunnels the tunnels that lose packets
 * @param ownership the assignment of chassis to members, as it follows from a snapshot
 * @param switches takes packets for any connected switch
 * @param trials the tunnels that other parts want to have probed
 * @param progress the revisions that switches have
 * @param peers whether two chassis have flows for a tunnel between them
 * @param scheduler gives time, random numbers and loops
 */
public record PacketInServices(
    Store store,
    Problems problems,
    LossyTunnels tunnels,
    MemberMessenger memberMessenger,
    Function<Snapshot, Ownership> ownership,
    ConnectedSwitches switches,
    TunnelTrials trials,
    Progress progress,
    BiPredicate<UUID, UUID> peers,
    Scheduler scheduler) {

  /** A new loop for delayed and periodic work. The handler closes it when it is closed. */
  public Loop loop(String name) {
    return scheduler.loop("heddle-" + name);
  }
}
