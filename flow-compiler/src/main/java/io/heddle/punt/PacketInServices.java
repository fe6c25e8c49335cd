package io.heddle.punt;

import io.heddle.model.MemberMessenger;
import io.heddle.model.Ownership;
import io.heddle.model.Store;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Function;

/**
 * The parts of the controller that packet-in handlers use.
 *
 * @param tunnels the tunnels that lose packets
 * @param ownership the assignment of chassis to members, as it follows from a snapshot
 * @param switches takes packets for any connected switch
 * @param trials the tunnels that other parts want to have probed
 */
public record PacketInServices(
    Store store,
    Problems problems,
    LossyTunnels tunnels,
    MemberMessenger memberMessenger,
    Function<Snapshot, Ownership> ownership,
    ConnectedSwitches switches,
    TunnelTrials trials) {

  /** A new thread for delayed and periodic work. The handler shuts it down when it is closed. */
  public static ScheduledExecutorService clock(String name) {
    var clock =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              var made = new Thread(task, "heddle-" + name);
              made.setDaemon(true);
              return made;
            });
    clock.setRemoveOnCancelPolicy(true);
    clock.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return clock;
  }
}
