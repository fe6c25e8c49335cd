package io.heddle.openflow;

import com.google.common.primitives.Bytes;
import io.heddle.framework.pipeline.NatAddresses;
import io.heddle.framework.plan.FlowSum;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Plans.PlanChange;
import io.heddle.framework.plan.Units;
import io.heddle.openflow.SwitchProblems.MissingFunction;
import io.heddle.openflow.message.ChecksumGroup;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import io.heddle.openflow.update.Bundle;
import io.heddle.openflow.update.BundleDelivery;
import io.heddle.openflow.update.EndedConnections;
import io.heddle.openflow.update.LastSession;
import io.heddle.openflow.update.Meters;
import io.heddle.openflow.update.Reconciler;
import io.heddle.openflow.update.SwitchPlan;
import io.heddle.v1.Chassis;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the flows of one switch equal to its plan: finds out which it has, sends the difference and
 * then every change of the plan. At most one bundle is in progress; changes that arrive meanwhile
 * are merged into the next one. Runs on the connection's executor.
 */
final class FlowInstaller {
  private static final Logger LOG = LoggerFactory.getLogger(FlowInstaller.class);

  private final SwitchSession session;
  private final UUID chassis;
  private final Dialogue dialogue;
  private final Outbox outbox;
  private final Switchboard board;
  private final SwitchProblems switchProblems;
  private final FlowUpdate update;
  private final Reconciler reconciler = new Reconciler();
  private final SwitchPlan plan = reconciler.plan();
  private final SwitchInventory inventory = new SwitchInventory();
  private final FailedBundles failedBundles = new FailedBundles();

  /**
   * Transaction ID of the requests that configure packet-ins, meters and groups. The switch answers
   * them only with errors.
   */
  private int setupXid;

  /** Number of flows in all bundles that the switch has applied. */
  private long changes;

  private long confirmed;

  /** Counts periodic comparisons from any number, so that not all switches are read at once. */
  private long comparisons;

  /** Whether the next session may be using {@link #plan}. */
  private boolean ended;

  /** Whether the switch may have lost its flows since it was last asked for them. */
  private boolean emptied;

  FlowInstaller(
      SwitchSession session,
      Dialogue dialogue,
      Outbox outbox,
      Switchboard board,
      SwitchProblems switchProblems) {
    this.session = session;
    this.chassis = session.chassis();
    this.comparisons = chassis.hashCode();
    this.dialogue = dialogue;
    this.outbox = outbox;
    this.board = board;
    this.switchProblems = switchProblems;
    this.update = new FlowUpdate(dialogue, outbox, board.shared()::afterFlows);
  }

  Reconciler reconciler() {
    return reconciler;
  }

  Meters meters() {
    return inventory.meters();
  }

  /** Adds what is known about the flows to the state of the connection. */
  SwitchState state(SwitchState connected) {
    return connected.with(
        state ->
            state
                .revision(confirmed)
                .flows(reconciler.flows())
                .changes(changes)
                .lastResync(inventory.lastCompared()));
  }

  /** Tells the switch which packets to send to its new master. */
  void configure() {
    setupXid = dialogue.nextXid();
    outbox.send(Requests.configuration(setupXid, true));
  }

  /** Reports the confirmed revision again if the switch has the whole plan. */
  void confirmAgain() {
    if (dialogue.isIn(SessionStage.CURRENT)) {
      confirm(confirmed);
    }
  }

  /**
   * Leaves what is known about the switch to the chassis' next session.
   *
   * @param disconnected whether the switch may return with the flows that it has now
   */
  void end(boolean disconnected) {
    ended = true;
    if (dialogue.isIn(SessionStage.CURRENT)) {
      Map<Layer, Units> installed = disconnected ? plan.layers() : Map.of();
      board.shared().remember(chassis, new LastSession(reconciler.zones(), installed));
    } else if (dialogue.isIn(SessionStage.BUNDLE) || dialogue.isIn(SessionStage.ENDED)) {
      board.shared().remember(chassis, new LastSession(update.ended().interrupted(), Map.of()));
    }
  }

  /** Does what is due while the switch has the whole plan. */
  void check() {
    if (update.repeat(
        board.shared().scheduler().nanos(), confirmed, reconciler.zones().backends())) {
      return;
    }
    update.nextRepetition().ifPresent(session.alarm()::at);
    if (inventory.isDue(board.shared().settings().resync(), session.alarm())) {
      if (++comparisons % OpenflowSettings.COMPARISONS == 0) {
        readBack();
      } else {
        readSummary();
      }
    }
  }

  /**
   * Open vSwitch deletes all flows when the bridge's fail mode changes, or when a primary
   * controller comes or goes.
   */
  void emptied() {
    emptied = true;
    proceed();
  }

  /** Takes the expected multipart reply; returns false if no read-back is in progress. */
  boolean takes(ByteBuffer reply) {
    boolean reads =
        dialogue.isIn(SessionStage.SUMMARY)
            || dialogue.isIn(SessionStage.METERS)
            || dialogue.isIn(SessionStage.FLOWS);
    if (reads) {
      read(reply);
    }
    return reads;
  }

  /** Takes the switch's reply to a bundle control request. */
  void acknowledged(int xid, int control) {
    update.delivery().acknowledged(xid, control);
  }

  /** Takes the reply to the expected barrier. */
  void barrierPassed() {
    switch (dialogue.stage()) {
      case ZONES -> update.proceed(meters().possible());
      case BUNDLE -> settle();
      case ENDED -> complete();
      default -> {}
    }
  }

  /** Handles the error if it concerns flows or what they need; returns whether it does. */
  boolean handles(SwitchError error) {
    if (dialogue.isIn(SessionStage.BUNDLE) && update.delivery().handles(error)) {
      LOG.debug("{}: {}", board.directory().name(chassis), error);
    } else if (error.xid() == setupXid) {
      setupFails(error);
    } else if (dialogue.isIn(SessionStage.ZONES) && update.zones().handles(error)) {
      switchProblems.lacks(MissingFunction.ZONE_FLUSH, error);
    } else if (dialogue.isIn(SessionStage.ENDED) && update.ended().handles(error)) {
      switchProblems.lacks(MissingFunction.CONNECTION_FLUSH, error);
    } else {
      return false;
    }
    return true;
  }

  void plan(PlanChange change) {
    if (!ended) {
      plan.take(change);
      proceed();
    }
  }

  /** Reads the summary and the meters of the switch, and its flows only if they are in doubt. */
  void readSummary() {
    inventory.forget();
    inventory.expectSummary();
    int xid = dialogue.nextXid();
    dialogue.ask(
        SessionStage.SUMMARY,
        Bytes.concat(Requests.summary(xid, FlowSum.HIGH_BITS), Requests.meters(xid)));
  }

  /** Reads the meters and flows of the switch, to compare them with the plan. */
  void readBack() {
    inventory.forget();
    dialogue.ask(SessionStage.METERS, Requests.meters(dialogue.nextXid()));
  }

  private void read(ByteBuffer reply) {
    boolean last = inventory.take(reply, dialogue.stage());
    dialogue.extend();
    if (!last) {
      return;
    }
    if (dialogue.isIn(SessionStage.METERS) && !inventory.meters().possible()) {
      switchProblems.lacks(
          MissingFunction.METERS,
          "its datapath has no meters (Linux has them since 4.18); update its kernel");
    }
    if (dialogue.isIn(SessionStage.SUMMARY)) {
      dialogue.enter(SessionStage.METERS);
    } else if (dialogue.isIn(SessionStage.METERS) && !inventory.hasSummary()) {
      readFlows();
    } else {
      dialogue.enter(SessionStage.PLAN);
      proceed();
    }
  }

  private void readFlows() {
    dialogue.ask(SessionStage.FLOWS, Requests.flows(dialogue.nextXid()));
  }

  /** Sends the next changes unless a request is in progress. */
  private void proceed() {
    if (emptied && dialogue.isIn(SessionStage.CURRENT)) {
      emptied = false;
      readSummary();
    } else if (dialogue.isIn(SessionStage.PLAN) && plan.isWhole()) {
      if (!inventory.hasSummary()) {
        var bundle = compare();
        if (bundle.isEmpty()) {
          outbox.send(ChecksumGroup.write(setupXid, bundle.checksum()));
        }
        sendAll(bundle);
      } else {
        recognise().ifPresentOrElse(this::sendAll, this::readFlows);
      }
    } else if (dialogue.isIn(SessionStage.CURRENT) && plan.hasChanges()) {
      var bundle = reconciler.next();
      if (bundle.isEmpty()) {
        confirm(plan.revision());
        session.report();
      } else {
        inventory.meters().also(setupXid, bundle.meters()).ifPresent(outbox::send);
        inventory.groups().also(setupXid, bundle.groups()).ifPresent(outbox::send);
        send(bundle);
      }
    } else if (dialogue.isIn(SessionStage.CURRENT) && plan.revision() != confirmed) {
      confirm(plan.revision());
    }
  }

  /** Sends the result of a comparison, with all meters and groups that the switch lacks. */
  private void sendAll(Bundle bundle) {
    inventory.meters().exactly(setupXid, bundle.meters()).ifPresent(outbox::send);
    inventory.groups().also(setupXid, bundle.groups()).ifPresent(outbox::send);
    send(bundle);
  }

  /** Returns the changes if the summary proves which flows the switch has. */
  private Optional<Bundle> recognise() {
    var summary = inventory.takeSummary().sum();
    var last = board.shared().takeLastSession(chassis);
    var bundle = reconciler.adopt(summary, meters(), last);
    bundle.ifPresentOrElse(
        known -> compared(summary.flows(), known), () -> board.shared().remember(chassis, last));
    return bundle;
  }

  /** Compares the flows of the switch with the plan. */
  private Bundle compare() {
    var zones = board.shared().takeLastSession(chassis).zones();
    var bundle = reconciler.resync(inventory.flows(), inventory.meters(), zones);
    if (inventory.flows().size() == 0) {
      // The host may restore its saved flows meanwhile, which are older than the plan.
      bundle.replaceAll();
    }
    if (inventory.flows().areForeign() && board.directory().comesFromOvn(chassis)) {
      bundle.keepConnections();
      inventory.meters().none(setupXid).ifPresent(outbox::send);
    }
    if (inventory.lastCompared().isPresent() && !bundle.isEmpty()) {
      switchProblems.noted("its flows differed from the plan by " + bundle.count());
    }
    compared(inventory.flows().size(), bundle);
    return bundle;
  }

  private void compared(int found, Bundle bundle) {
    LOG.info(
        "{}: {} flows on the switch, {} in the plan, {} changes",
        board.directory().name(chassis),
        found,
        reconciler.flows(),
        bundle.count());
    inventory.compared(board.shared().scheduler());
  }

  private void send(Bundle bundle) {
    var rows = board.directory().network();
    var ending =
        EndedConnections.of(
            bundle,
            plan.zoned(),
            reconciler.zones().backends(),
            new NatAddresses(rows),
            rows.get(Chassis.class, chassis)
                .filter(row -> row.getOtherConfigOrDefault("datapath-type", "").equals("system"))
                .isPresent());
    update.begin(bundle, plan.revision(), ending, meters().possible());
  }

  /** Handles the outcome of the bundle. */
  private void settle() {
    var delivery = update.delivery();
    reconciler.refuse(delivery.bundle(), delivery.refused());
    if (delivery.committed()) {
      changes += delivery.bundle().count();
      failedBundles.over();
      switchProblems.unblocked();
      update.committed(board.shared().scheduler().nanos());
      complete();
    } else {
      failed(delivery);
      finish();
    }
  }

  /** Deletes connections with removed back ends. Only then the revision counts as installed. */
  private void complete() {
    if (!update.endConnections()) {
      dialogue.enter(SessionStage.CURRENT);
      update.nextRepetition().ifPresent(session.alarm()::at);
      confirm(update.delivery().revision());
      finish();
    }
  }

  private void finish() {
    update.forget(confirmed);
    session.report();
    proceed();
  }

  /**
   * Handles a bundle that was not applied, or only in part. Reads the flows back and tries again
   * without the refused flows.
   */
  private void failed(BundleDelivery delivery) {
    failedBundles.add();
    switchProblems.noted("a bundle failed: " + delivery.fault());
    LOG.warn(
        "{}: a bundle failed: {}; rejected flows: {}",
        board.directory().name(chassis),
        delivery.fault(),
        delivery.refused());
    if ((delivery.expired() || !delivery.refused().isEmpty()) && failedBundles.few()) {
      readBack();
      return;
    }
    switchProblems.blocked(
        "its flows cannot be changed: " + delivery.fault() + "; see the log of ovs-vswitchd",
        "a bundle failed: " + delivery.fault());
    dialogue.pause(SessionStage.RESTING, failedBundles.restNanos());
  }

  private void confirm(long revision) {
    confirmed = revision;
    session.installed(revision);
  }

  /**
   * Reports a problem, but keeps the session. Without packet-ins only the functions that need the
   * controller are missing; without a meter packet-ins still work.
   */
  private void setupFails(SwitchError error) {
    // Another program has added or deleted the meter since it was read. The next read-back sees
    // that.
    if (error.is(Protocol.ERROR_METER_MOD_FAILED, Protocol.METER_EXISTS)
        || error.is(Protocol.ERROR_METER_MOD_FAILED, Protocol.METER_UNKNOWN)) {
      return;
    }
    error.meter().ifPresent(inventory.meters()::refuse);
    boolean ofMeter = error.meter().isPresent();
    if (switchProblems.lacks(
        ofMeter ? MissingFunction.METERS : MissingFunction.PACKET_INS, error)) {
      session.report();
    }
  }
}
