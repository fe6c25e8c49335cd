package io.heddle.feature.migration;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PacketSender;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.host.PortClaims;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes down where a VM runs after its migration. Reports and commits can be lost, so the hosts of
 * its other interfaces are also asked regularly.
 */
final class Arrivals implements PacketInHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Arrivals.class);

  /** Places of the sender's and the target's IP address in an ARP packet (RFC 826). */
  private static final int ARP_SENDER = 28;

  private static final int ARP_TARGET = 38;

  private final Store store;

  /** By the ports that have any. */
  private final LiveQuery<UUID, List<OtherInterface>> others =
      new LiveQuery<>(
          "migrations",
          Domain.rows(LogicalSwitchPort.class, Arrivals::hasSeveralChassis),
          (port, rows) -> Optional.of(OtherInterface.of(port, rows)).filter(all -> !all.isEmpty()));

  /** The same for ports without requested chassis, by their silent claims. */
  private final LiveQuery<UUID, List<OtherInterface>> silent =
      new LiveQuery<>(
          "silent interfaces",
          Domain.rows(PortBinding.class, PortBinding::getSilent),
          (claim, rows) ->
              rows.get(PortBinding.class, claim)
                  .flatMap(row -> rows.rowByName(LogicalSwitchPort.class, row.getLogicalPort()))
                  .filter(port -> port.as(LogicalSwitchPort.class).getType().isEmpty())
                  .map(port -> OtherInterface.of(port.uuid(), rows))
                  .filter(all -> !all.isEmpty()));

  private final PacketSender switches;
  private final Loop loop;
  private final Alarm questions;
  private final List<Store.Subscription> commits;

  Arrivals(PacketInServices services) {
    this(services.store(), services.problems(), services.switches(), services.scheduler());
  }

  Arrivals(Store store, Problems problems, PacketSender switches, Scheduler scheduler) {
    this.store = store.valid();
    this.switches = switches;
    this.loop = scheduler.loop("heddle-arrivals");
    this.questions = new Alarm(loop, scheduler::nanos, MigrationLimits.QUESTIONS, this::ask);
    this.commits =
        Stream.of(others, silent)
            .<Store.Subscription>map(
                query ->
                    query.subscribe(store, problems, Runnable::run, (after, changes) -> askSoon()))
            .toList();
  }

  private static boolean hasSeveralChassis(LogicalSwitchPort port) {
    return port.getParentName().isEmpty() && PortClaims.requested(port).chassis().size() > 1;
  }

  private void askSoon() {
    if (!others.answers().isEmpty() || !silent.answers().isEmpty()) {
      questions.soon();
    }
  }

  private void ask() {
    askSoon();
    Stream.concat(others.answers().values().stream(), silent.answers().values().stream())
        .flatMap(List::stream)
        .distinct()
        .forEach(at -> switches.inject(at.chassis(), at.question()));
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    edit(store.snapshot(), chassis, packet.why().subject(), packet.packet().bytes())
        .ifPresent(
            edit ->
                BackgroundTasks.whenComplete(store.commit(Edit.observation(edit)), Arrivals::done));
  }

  /** Whether a frame is an announcement: a VM also sends other ARP packets. */
  private static boolean announces(byte[] frame) {
    boolean arp = frame.length >= ARP_TARGET + 4 && frame[12] == 8 && frame[13] == 6;
    return !arp
        || Arrays.equals(frame, ARP_SENDER, ARP_SENDER + 4, frame, ARP_TARGET, ARP_TARGET + 4);
  }

  private static Optional<Operation> edit(
      Snapshot snapshot, UUID chassis, int ofport, byte[] frame) {
    return snapshot
        .streamRows(PortBinding.class, "chassis", chassis.toString())
        .filter(claim -> claim.as(PortBinding.class).getOfport() == ofport)
        .findFirst()
        .flatMap(claim -> arrived(claim, frame, snapshot));
  }

  /** Moves the port to the interface, unless the port is there already or may not be there. */
  private static Optional<Operation> arrived(Row claim, byte[] frame, Snapshot snapshot) {
    var name = claim.as(PortBinding.class).getLogicalPort();
    return snapshot
        .values(LogicalSwitchPort.class, "name", name)
        .filter(port -> waits(claim, frame, port, snapshot))
        .findFirst()
        .map(port -> PortClaims.of(port, snapshot))
        .map(claims -> PortBinding.newBuilder().setArrival(claims.nextArrival()).build())
        .map(arrival -> Edit.update(claim.uuid(), arrival, "arrival", "silent"));
  }

  private static boolean waits(Row claim, byte[] frame, LogicalSwitchPort port, Snapshot snapshot) {
    var claims = PortClaims.of(port, snapshot);
    var requested = PortClaims.requested(port);
    return requested.chassis().isEmpty()
        ? claims.waiting(requested).contains(claim)
        : announces(frame) && claims.accepted().indexOf(claim) > 0;
  }

  /** The answer to the next question repeats a failed commit. */
  private static void done(Outcome outcome, Throwable failure) {
    if (failure != null) {
      LOG.warn("the move of a VM was not written", failure);
    } else if (outcome instanceof Outcome.Refused refused) {
      LOG.info("the move of a VM was not written: {}", refused);
    }
  }

  @Override
  public void close() {
    commits.forEach(Store.Subscription::close);
    questions.end();
    loop.close();
  }
}
