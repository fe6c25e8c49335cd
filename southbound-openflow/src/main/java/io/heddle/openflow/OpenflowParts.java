package io.heddle.openflow;

import io.heddle.framework.plan.Plans;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.model.cluster.Generation;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.model.wiring.LaterParts.SwitchAnswers;
import io.heddle.openflow.wire.ListenException;
import io.heddle.openflow.wire.SwitchSockets;
import io.heddle.runtime.Scheduler;

/** The OpenFlow side of a member. */
public final class OpenflowParts implements SwitchAnswers, AutoCloseable {
  private final OpenflowSouthbound southbound;

  /**
   * Opens the port. The start of the member must be announced by now ({@link Generation#announce}),
   * because the generation IDs of role requests follow from it.
   */
  public OpenflowParts(
      Boards boards,
      Store store,
      Membership membership,
      Plans plans,
      PacketInReceiver packetIns,
      OpenflowSettings settings,
      SwitchSockets sockets,
      Scheduler scheduler)
      throws ListenException {
    southbound =
        new OpenflowSouthbound(
            store,
            plans,
            packetIns,
            boards.progress(),
            boards.problems(),
            boards.traffic(),
            Ownership.of(membership),
            settings,
            sockets,
            scheduler);
  }

  public OpenflowSouthbound southbound() {
    return southbound;
  }

  @Override
  public CounterReader counters() {
    return southbound;
  }

  @Override
  public long unsampled() {
    return southbound.unsampled();
  }

  @Override
  public void close() {
    southbound.close();
  }
}
