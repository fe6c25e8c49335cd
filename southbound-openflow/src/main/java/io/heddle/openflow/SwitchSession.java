package io.heddle.openflow;

import io.heddle.model.counter.RowCount;
import io.heddle.openflow.SwitchProblems.MissingFunction;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import io.heddle.openflow.message.TunnelOption;
import io.heddle.openflow.message.UnitEncoder;
import io.heddle.openflow.update.Bundle;
import io.heddle.openflow.update.BundleDelivery;
import io.heddle.openflow.update.Reconciler;
import io.heddle.openflow.wire.OpenflowChannel;
import io.heddle.openflow.wire.OpenflowMessage;
import io.heddle.plan.Plans;
import io.heddle.plan.Plans.PlanChange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls the switch of one chassis over one connection while this member owns the chassis.
 * Becomes its master, reads the flows back, sends the difference from the plan and then every
 * change of the plan. Runs on the connection's executor.
 *
 * <p>At most one bundle is in progress; changes that arrive meanwhile are merged into the next one.
 */
final class SwitchSession {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchSession.class);

  private final OpenflowConnection connection;
  private final OpenflowChannel channel;
  private final Outbox outbox;
  private final Switchboard board;
  private final ChassisDirectory directory;
  private final OpenflowSettings settings;
  private final UUID chassis;
  private final MasterRole masterRole;
  private final TunnelOptionMapping tunnelOptions;
  private final Reconciler reconciler;
  private final FlowUpdate update;
  private final FlowCounters counters;
  private final MeterDrops meterDrops;
  private Plans.Following following = () -> {};
  private SessionStage stage = SessionStage.ROLE;

  private int xid;

  /**
   * Transaction ID of the requests that configure packet-ins and meters. The switch answers them
   * only with errors.
   */
  private int packetInXid;

  /** Transaction ID of the expected reply. */
  private int awaited;

  /** Deadline of the reply, or end of the pause; by {@link System#nanoTime}. */
  private long deadline;

  private final SwitchInventory inventory = new SwitchInventory();

  /** Number of flows in all bundles that the switch has applied. */
  private long changes;

  private long confirmed;
  private final FailedBundles failedBundles = new FailedBundles();
  private final SwitchProblems switchProblems;

  /**
   * @param generation generation ID of this member's role request
   * @param xid last transaction ID used on the connection
   */
  SwitchSession(
      OpenflowConnection connection,
      Outbox outbox,
      Switchboard board,
      UUID chassis,
      long generation,
      int xid) {
    this.connection = connection;
    this.channel = connection.channel();
    this.outbox = outbox;
    this.xid = xid;
    this.board = board;
    this.directory = board.directory();
    this.settings = board.settings();
    IntSupplier xids = () -> ++this.xid;
    this.masterRole = new MasterRole(this, outbox, settings.retry(), xids, generation);
    this.tunnelOptions = new TunnelOptionMapping(this, outbox, xids);
    this.chassis = chassis;
    this.reconciler = new Reconciler();
    this.update = new FlowUpdate(this, outbox, xids, board::afterFlows);
    this.counters = new FlowCounters(outbox, xids);
    this.meterDrops = new MeterDrops(outbox, settings.keepalive().multipliedBy(3));
    this.switchProblems = new SwitchProblems(() -> directory.name(chassis));
  }

  void start() {
    following =
        board
            .plans()
            .follow(
                chassis, change -> channel.executor().execute(channel.guarded(() -> plan(change))));
    board.controls(this, channel);
    masterRole.claim();
  }

  /**
   * Takes the new generation ID of a chassis that this member still owns. A master stays master
   * without a new request. The confirmed revision is reported again: it no longer counts if another
   * member owned the chassis for a moment, too short for this session to end.
   */
  void renew(long later) {
    masterRole.renew(later);
    if (stage == SessionStage.CURRENT) {
      confirm(confirmed);
    }
  }

  /**
   * Ends the session; no method may be called afterwards.
   *
   * @return last transaction ID used
   */
  int end() {
    following.close();
    counters.end();
    if (stage == SessionStage.CURRENT) {
      board.remember(chassis, reconciler.zones());
    } else if (stage == SessionStage.BUNDLE || stage == SessionStage.ENDED) {
      board.remember(chassis, update.ended().interrupted());
    }
    return xid;
  }

  UUID chassis() {
    return chassis;
  }

  boolean master() {
    return masterRole.granted() && stage != SessionStage.HELD;
  }

  /** Reads what the switch has counted for rows; fails unless this member controls the switch. */
  void count(Set<UUID> rows, CompletableFuture<Map<UUID, RowCount>> result) {
    if (master() && reconciler.planned()) {
      counters.read(chassis, reconciler.desired(), rows, result);
    } else {
      result.completeExceptionally(new IllegalStateException("the switch is not ready"));
    }
  }

  /** Adds what this session knows to the state of its connection. */
  SwitchState state(SwitchState connected) {
    return connected.with(
        state ->
            state
                .revision(confirmed)
                .flows(reconciler.flows())
                .changes(changes)
                .punts(connected.punts().withLimited(meterDrops.counts()))
                .lastResync(inventory.lastCompared())
                .lastError(switchProblems.lastError()));
  }

  private void plan(PlanChange change) {
    reconciler.plan(change);
    proceed();
  }

  /**
   * Sends a request with the last transaction ID, and enters the stage that ends with its reply.
   */
  void ask(SessionStage next, byte[] request) {
    expectReply(next);
    outbox.send(request);
  }

  /** Enters a stage that ends with the reply to the request with the last transaction ID. */
  void expectReply(SessionStage next) {
    stage = next;
    awaited = xid;
    deadline = in(settings.replyLimit());
  }

  private static long in(Duration time) {
    return System.nanoTime() + time.toNanos();
  }

  void tick(long now) {
    masterRole.tick(now);
    if (stage == SessionStage.CURRENT
        && update.repeat(now, confirmed, reconciler.zones().backends())) {
      return;
    }
    if (stage == SessionStage.BUNDLE && outbox.progressed()) {
      deadline = in(settings.replyLimit());
    }
    boolean due =
        stage == SessionStage.CURRENT
            ? inventory.isDue(settings.resync(), now)
            : now - deadline > 0;
    if (due) {
      overdue();
    } else if (stage == SessionStage.CURRENT
        && inventory.meters().possible()
        && meterDrops.isDue(now)) {
      meterDrops.ask(++xid, now);
    }
  }

  private void overdue() {
    switch (stage) {
      case OPTIONS, METERS, FLOWS, ZONES, BUNDLE, ENDED -> unanswered();
      case RESTING, CURRENT -> readBack();
      case HELD -> channel.close("to try again");
      case ROLE, PLAN -> {}
    }
  }

  void received(OpenflowMessage message) {
    boolean answer = message.xid() == awaited;
    switch (message.type()) {
      case Protocol.ROLE_REPLY -> masterRole.replied(message);
      case Protocol.EXPERIMENTER -> experimenter(message, answer);
      case Protocol.MULTIPART_REPLY -> {
        if (answer && (stage == SessionStage.METERS || stage == SessionStage.FLOWS)) {
          readBack(message.body());
        } else if (!meterDrops.received(message, inventory.meters())) {
          counters.received(message);
        }
      }
      case Protocol.BARRIER_REPLY -> {
        if (answer && stage == SessionStage.BUNDLE) {
          settle();
        } else if (answer && stage == SessionStage.ZONES) {
          update.proceed(encoder());
        } else if (answer && stage == SessionStage.ENDED) {
          complete();
        }
      }
      case Protocol.ERROR -> error(SwitchError.of(message));
      default -> {}
    }
  }

  /** Continues as the switch's master. */
  void promoted() {
    board.controls(this, channel);
    connection.takePackets(chassis);
    packetInXid = ++xid;
    outbox.send(Requests.configuration(packetInXid));
    tunnelOptions.request();
  }

  private void experimenter(OpenflowMessage message, boolean answer) {
    var body = message.body();
    int experimenter = body.getInt();
    int type = body.getInt();
    if (experimenter == Protocol.NICIRA && type == Protocol.NX_TLV_TABLE_REPLY && answer) {
      tunnelOptions.received(TunnelOption.read(body));
    } else if (experimenter == Protocol.ONF && type == Protocol.ONF_BUNDLE_CONTROL) {
      body.getInt();
      update.delivery().acknowledged(message.xid(), body.getShort());
    } else if (experimenter == Protocol.ONF && type == Protocol.ONF_ROLE_STATUS) {
      if (body.getInt() == Protocol.ROLE_SLAVE) {
        masterRole.deposed();
      }
    }
  }

  /** Reads the meters and flows of the switch, to compare them with the plan. */
  void readBack() {
    inventory.forget();
    ask(SessionStage.METERS, Requests.meters(++xid));
  }

  private void readBack(ByteBuffer reply) {
    boolean last = inventory.take(reply, stage);
    deadline = in(settings.replyLimit());
    if (last && stage == SessionStage.FLOWS) {
      stage = SessionStage.PLAN;
      proceed();
    } else if (last) {
      if (!inventory.meters().possible()) {
        switchProblems.lacks(
            MissingFunction.METERS,
            "its datapath has no meters (Linux has them since 4.18); update its kernel");
      }
      ask(SessionStage.FLOWS, Requests.flows(++xid));
    }
  }

  /** Sends the next changes unless a request is in progress. */
  private void proceed() {
    if (stage == SessionStage.PLAN && reconciler.planned()) {
      var bundle = compare();
      inventory.meters().exactly(packetInXid, bundle.meters()).ifPresent(outbox::send);
      inventory.groups().also(packetInXid, bundle.groups()).ifPresent(outbox::send);
      send(bundle);
    } else if (stage == SessionStage.CURRENT && reconciler.due()) {
      var bundle = reconciler.next();
      if (bundle.isEmpty()) {
        confirm(reconciler.revision());
        report();
      } else {
        inventory.meters().also(packetInXid, bundle.meters()).ifPresent(outbox::send);
        inventory.groups().also(packetInXid, bundle.groups()).ifPresent(outbox::send);
        send(bundle);
      }
    } else if (stage == SessionStage.CURRENT && reconciler.revision() != confirmed) {
      confirm(reconciler.revision());
    }
  }

  /** Compares the flows just read back with the plan. */
  private Bundle compare() {
    var bundle = reconciler.resync(inventory.flows(), inventory.meters(), board.lastZones(chassis));
    LOG.info(
        "{}: {} flows on the switch, {} in the plan, {} changes",
        directory.name(chassis),
        inventory.flows().size(),
        reconciler.flows(),
        bundle.count());
    if (inventory.lastCompared().isPresent() && !bundle.isEmpty()) {
      switchProblems.noted("its flows differed from the plan by " + bundle.count());
    }
    inventory.compared();
    return bundle;
  }

  private void send(Bundle bundle) {
    update.begin(bundle, reconciler.revision(), reconciler.zoned(), encoder());
  }

  private UnitEncoder encoder() {
    return board.encoder(inventory.meters().possible());
  }

  private void error(SwitchError error) {
    if (masterRole.handles(error)) {
      LOG.debug("{}: {}", directory.name(chassis), error);
    } else if (stage == SessionStage.BUNDLE && update.delivery().handles(error)) {
      LOG.debug("{}: {}", directory.name(chassis), error);
    } else if (counters.handles(error)) {
      LOG.warn("{}: its counters cannot be read: {}", directory.name(chassis), error);
    } else if (meterDrops.handles(error)) {
      LOG.info("{}: its meters cannot be read: {}", directory.name(chassis), error);
    } else if (error.xid() == packetInXid) {
      packetInsFail(error);
    } else if (stage == SessionStage.ZONES && update.zones().handles(error)) {
      switchProblems.lacks(MissingFunction.ZONE_FLUSH, error);
    } else if (stage == SessionStage.ENDED && update.ended().handles(error)) {
      switchProblems.lacks(MissingFunction.CONNECTION_FLUSH, error);
    } else if (error.xid() == awaited) {
      hold("it answered with the error " + error + "; see the log of ovs-vswitchd");
    } else {
      LOG.warn("{}: {}", directory.name(chassis), error);
    }
  }

  /**
   * Leaves the switch alone until this member is its master, because another controller has a later
   * generation ID.
   *
   * @param refusals consecutive refusals; a single one is usually resolved soon
   */
  void outranked(int refusals) {
    if (refusals == 1) {
      LOG.info("{}: the switch has a master with a later generation", directory.name(chassis));
    } else {
      switchProblems.blocked(GenerationIds.obstacle(directory.network()));
    }
    stage = SessionStage.ROLE;
    connection.leavePackets();
    board.losesControl(this, channel);
    report();
  }

  /** Handles a generation ID of the switch that is later than the cluster's. */
  void surpass(long latest) {
    board.surpass(this, channel, latest);
  }

  /** Abandons the request in progress when the role is requested again. */
  void claiming() {
    stage = SessionStage.ROLE;
  }

  /** Requests the role again with the current ownership and generation ID. */
  void rested() {
    connection.divided();
  }

  void unanswered() {
    channel.fail("it did not answer for " + settings.replyLimit());
  }

  Duration replyLimit() {
    return settings.replyLimit();
  }

  /**
   * Reports a problem, but keeps the session. Without packet-ins only the functions that need the
   * controller are missing; without a meter packet-ins still work.
   */
  private void packetInsFail(SwitchError error) {
    if (error.is(Protocol.ERROR_METER_MOD_FAILED, Protocol.METER_EXISTS)) {
      return;
    }
    error.meter().ifPresent(inventory.meters()::refuse);
    boolean ofMeter = error.meter().isPresent();
    if (switchProblems.lacks(
        ofMeter ? MissingFunction.METERS : MissingFunction.PACKET_INS, error)) {
      report();
    }
  }

  /** Handles the outcome of the bundle. */
  private void settle() {
    var delivery = update.delivery();
    delivery.refused().forEach(reconciler::refuse);
    if (delivery.committed()) {
      changes += delivery.count();
      failedBundles.over();
      switchProblems.unblocked();
      update.committed();
      complete();
    } else {
      failed(delivery);
      finish();
    }
  }

  /** Deletes connections with removed back ends. Only then the revision counts as installed. */
  private void complete() {
    if (!update.endConnections()) {
      stage = SessionStage.CURRENT;
      confirm(update.delivery().revision());
      finish();
    }
  }

  private void finish() {
    update.forget(confirmed);
    report();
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
        directory.name(chassis),
        delivery.fault(),
        delivery.refused());
    if ((delivery.expired() || !delivery.refused().isEmpty()) && failedBundles.few()) {
      readBack();
      return;
    }
    switchProblems.blocked(
        "its flows cannot be changed: " + delivery.fault() + "; see the log of ovs-vswitchd",
        "a bundle failed: " + delivery.fault());
    stage = SessionStage.RESTING;
    deadline = System.nanoTime() + failedBundles.restNanos();
  }

  private void confirm(long revision) {
    confirmed = revision;
    board.installed(this, channel, revision);
  }

  /** Reports why the switch cannot be used, and tries again after a pause. */
  void hold(String reason) {
    LOG.warn("{}: {}", directory.name(chassis), reason);
    switchProblems.blocked(reason);
    stage = SessionStage.HELD;
    deadline = in(settings.retry());
    report();
  }

  private void report() {
    var network = directory.network();
    var name = directory.name(chassis);
    var refused = reconciler.refused();
    if (!refused.isEmpty()) {
      switchProblems.noted(refused.size() + " flows refused, " + refused.get(0).reason());
    }
    var problems = refused.stream().map(r -> ProblemSubjects.refused(network, name, r)).toList();
    board.report(this, channel, switchProblems.problems(problems));
  }
}
