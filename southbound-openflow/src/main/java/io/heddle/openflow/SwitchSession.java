package io.heddle.openflow;

import io.heddle.framework.flow.Meter;
import io.heddle.framework.plan.Plans;
import io.heddle.model.counter.RowCount;
import io.heddle.model.net.Durations;
import io.heddle.openflow.message.PacketIn;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import io.heddle.openflow.message.TunnelOption;
import io.heddle.openflow.traffic.SwitchTraffic;
import io.heddle.openflow.wire.OpenflowChannel;
import io.heddle.openflow.wire.OpenflowMessage;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.JoinQueue;
import io.heddle.v1.DomainSet;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls the switch of one chassis over one connection while this member owns the chassis.
 * Becomes its master, passes its messages to the parts that wait for them, and reports problems.
 * Runs on the connection's executor.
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
  private final Dialogue dialogue;
  private final FlowInstaller flows;
  private final FlowCounters counters;
  private final MeterDrops meterDrops;
  private final SwitchTraffic traffic;
  private final ConntrackWatch conntrack;
  private final SwitchProblems switchProblems;
  private Plans.Following following = () -> {};

  /** The place among the switches whose flows are read, until the first revision is installed. */
  private Optional<JoinQueue.Turn> turn = Optional.empty();

  /** Whether the switch has refused the role more than once, and not granted it since. */
  private boolean outranked;

  private boolean ended;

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
    this.board = board;
    this.directory = board.directory();
    this.settings = board.shared().settings();
    this.chassis = chassis;
    this.dialogue = new Dialogue(outbox, settings.replyLimit(), connection.alarm(), xid);
    this.masterRole =
        new MasterRole(
            this,
            outbox,
            settings.retry(),
            dialogue::nextXid,
            generation,
            board.shared().scheduler());
    this.tunnelOptions = new TunnelOptionMapping(this, dialogue, outbox);
    this.switchProblems = new SwitchProblems(() -> directory.name(chassis));
    this.flows = new FlowInstaller(this, dialogue, outbox, board, switchProblems);
    this.counters = new FlowCounters(outbox, dialogue::nextXid);
    this.meterDrops =
        new MeterDrops(
            outbox,
            settings.meterReadings(),
            board.shared().unsampled()::add,
            board.shared().scheduler().nanos());
    this.traffic =
        new SwitchTraffic(
            chassis,
            board.shared().traffic(),
            directory::network,
            outbox::send,
            dialogue::nextXid,
            board.shared().scheduler()::nanos);
    this.conntrack =
        new ConntrackWatch(
            outbox::send,
            dialogue::nextXid,
            settings.conntrackProbes(),
            board.shared().scheduler().nanos());
  }

  void start() {
    following =
        board
            .shared()
            .plans()
            .follow(
                chassis,
                change -> channel.executor().execute(channel.guarded(() -> planned(change))));
    board.controls(this, channel);
    masterRole.claim();
  }

  private void planned(Plans.PlanChange change) {
    if (countsTraffic()) {
      traffic.before(change, flows.reconciler().plan(), alarm());
    }
    flows.plan(change);
  }

  private boolean countsTraffic() {
    return !ended && master() && flows.reconciler().plan().isWhole();
  }

  /**
   * Takes the new generation ID of a chassis that this member still owns. A master stays master
   * without a new request. The confirmed revision is reported again: it no longer counts if another
   * member owned the chassis for a moment, too short for this session to end.
   */
  void renew(long later) {
    masterRole.renew(later);
    flows.confirmAgain();
  }

  /**
   * Ends the session; no method may be called afterwards.
   *
   * @param disconnected whether the connection has ended, and not just this member's ownership
   * @return last transaction ID used
   */
  int end(boolean disconnected) {
    ended = true;
    following.close();
    endTurn();
    outranked = false;
    counters.end();
    flows.end(disconnected);
    return dialogue.lastXid();
  }

  UUID chassis() {
    return chassis;
  }

  boolean master() {
    return masterRole.granted() && !dialogue.isIn(SessionStage.HELD);
  }

  /** Reads what the switch has counted for rows; fails unless this member controls the switch. */
  void count(Set<UUID> rows, CompletableFuture<Map<UUID, RowCount>> result) {
    if (master() && flows.reconciler().plan().isWhole()) {
      counters.read(chassis, flows.reconciler().plan().units(), rows, result);
    } else {
      result.completeExceptionally(new IllegalStateException("the switch is not ready"));
    }
  }

  /** Adds what this session knows to the state of its connection. */
  SwitchState state(SwitchState connected) {
    return flows
        .state(connected)
        .with(
            state ->
                state
                    .punts(
                        connected.punts().withMetered(meterDrops.counts(), meterDrops.searches()))
                    .lastError(switchProblems.lastError()));
  }

  Alarm alarm() {
    return connection.alarm();
  }

  /** Does what is due. */
  void check() {
    masterRole.check();
    if (dialogue.isIn(SessionStage.CURRENT)) {
      flows.check();
    } else if (dialogue.isIn(SessionStage.BUNDLE) && outbox.progressed()) {
      dialogue.extend();
    } else if (dialogue.isOverdue()) {
      overdue();
    }
    countDrops();
    if (countsTraffic()) {
      traffic.check(flows.reconciler().plan(), alarm());
    }
    if (master()) {
      conntrack.check(
          () -> flows.reconciler().zones().owned(), alarm(), board.shared().scheduler().nanos());
      reportConntrack();
    }
  }

  private void reportConntrack() {
    if (switchProblems.fullZones(
        conntrack.full(), zone -> ProblemSubjects.fullZone(directory.network(), chassis, zone))) {
      report();
    }
  }

  private void countDrops() {
    if (dialogue.isIn(SessionStage.CURRENT)
        && meterDrops.isDue(flows.meters(), connection.packets().lastPacket(), alarm())) {
      meterDrops.ask(dialogue.nextXid(), board.shared().scheduler().nanos());
    }
  }

  private void overdue() {
    switch (dialogue.stage()) {
      case OPTIONS, SUMMARY, METERS, FLOWS, ZONES, BUNDLE, ENDED -> unanswered();
      case RESTING -> flows.readBack();
      case HELD -> channel.close("to try again");
      case ROLE, QUEUED, PLAN, CURRENT -> {}
    }
  }

  void received(OpenflowMessage message) {
    boolean answer = dialogue.awaits(message.xid());
    switch (message.type()) {
      case Protocol.ROLE_REPLY -> masterRole.replied(message);
      case Protocol.EXPERIMENTER -> experimenter(message, answer);
      case Protocol.MULTIPART_REPLY -> {
        if (!(answer && flows.takes(message.body()))) {
          statistics(message);
        }
      }
      case Protocol.BARRIER_REPLY -> {
        if (answer) {
          flows.barrierPassed();
        }
      }
      case Protocol.FLOW_REMOVED -> flows.emptied();
      case Protocol.ERROR -> error(SwitchError.of(message));
      default -> {}
    }
  }

  private void statistics(OpenflowMessage message) {
    if (meterDrops.received(message, flows.meters())) {
      reportDroppedAnswers();
    } else if (!traffic.received(message)) {
      counters.received(message);
    }
  }

  private void reportDroppedAnswers() {
    if (switchProblems.dropsAnswers(
        meterDrops.isDropping(Meter.DNS) && !directory.network().rows(DomainSet.class).isEmpty())) {
      report();
    }
  }

  /** Continues as the switch's master. */
  void promoted() {
    board.controls(this, channel);
    outranked = false;
    connection.packets().promoted();
    flows.configure();
    tunnelOptions.request();
  }

  /** Continues once the switch has the mapping of tunnel options. */
  void mapped() {
    dialogue.enter(SessionStage.QUEUED);
    turn =
        Optional.of(
            board.shared().joins().add(given -> channel.later(Duration.ZERO, () -> join(given))));
  }

  private void join(JoinQueue.Turn given) {
    if (turn.equals(Optional.of(given)) && dialogue.isIn(SessionStage.QUEUED)) {
      flows.readSummary();
    }
    channel.later(JoinQueue.TURN_TIME, given::end);
  }

  private void endTurn() {
    turn.ifPresent(JoinQueue.Turn::end);
    turn = Optional.empty();
  }

  /** Reports that the switch has the flows of a revision. */
  void installed(long revision) {
    endTurn();
    traffic.begin(alarm());
    countDrops();
    reportDroppedAnswers();
    board.installed(this, channel, revision);
  }

  private void experimenter(OpenflowMessage message, boolean answer) {
    var body = message.body();
    int experimenter = body.getInt();
    int type = body.getInt();
    if (experimenter == Protocol.NICIRA && type == Protocol.NX_TLV_TABLE_REPLY && answer) {
      tunnelOptions.received(TunnelOption.read(body));
    } else if (PacketIn.is(message)) {
      PacketIn.of(message).probe().ifPresent(conntrack::received);
      reportConntrack();
    } else if (experimenter == Protocol.ONF && type == Protocol.ONF_BUNDLE_CONTROL) {
      body.getInt();
      flows.acknowledged(message.xid(), body.getShort());
    } else if (experimenter == Protocol.ONF && type == Protocol.ONF_ROLE_STATUS) {
      if (body.getInt() == Protocol.ROLE_SLAVE) {
        masterRole.deposed();
      }
    }
  }

  private void error(SwitchError error) {
    if (masterRole.handles(error)) {
      LOG.debug("{}: {}", directory.name(chassis), error);
    } else if (counters.handles(error)) {
      LOG.warn("{}: its counters cannot be read: {}", directory.name(chassis), error);
    } else if (traffic.handles(error)) {
      LOG.debug("{}: its traffic cannot be read: {}", directory.name(chassis), error);
    } else if (meterDrops.handles(error)) {
      LOG.info("{}: its meters cannot be read: {}", directory.name(chassis), error);
    } else if (conntrack.handles(error)) {
      LOG.info("{}: it refuses a probe of conntrack: {}", directory.name(chassis), error);
    } else if (!flows.handles(error)) {
      unexpected(error);
    }
  }

  private void unexpected(SwitchError error) {
    if (dialogue.awaits(error.xid())) {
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
    }
    outranked = refusals > 1;
    dialogue.enter(SessionStage.ROLE);
    connection.packets().demoted();
    board.losesControl(this, channel);
    report();
  }

  /** Handles a generation ID of the switch that is later than the cluster's. */
  void surpass(long latest) {
    outbox.send(Requests.configuration(dialogue.nextXid(), false));
    connection.packets().watch();
    board.surpass(this, channel, latest, () -> channel.later(Duration.ZERO, this::blameMaster));
  }

  private void blameMaster() {
    if (outranked) {
      switchProblems.blocked(GenerationIds.OBSTACLE);
      report();
    }
  }

  /** Abandons the request in progress when the role is requested again. */
  void claiming() {
    connection.packets().claiming();
    dialogue.enter(SessionStage.ROLE);
  }

  /** Requests the role again with the current ownership and generation ID. */
  void rested() {
    connection.divided();
  }

  void unanswered() {
    channel.fail("it did not answer for " + Durations.text(settings.replyLimit()));
  }

  Duration replyLimit() {
    return settings.replyLimit();
  }

  /** Reports why the switch cannot be used, and tries again after a pause. */
  void hold(String reason) {
    LOG.warn("{}: {}", directory.name(chassis), reason);
    switchProblems.blocked(reason);
    dialogue.pause(SessionStage.HELD, settings.retry().toNanos());
    report();
  }

  /** Publishes the problems of the switch. */
  void report() {
    var network = directory.network();
    var name = directory.name(chassis);
    var refused = flows.reconciler().refused();
    if (!refused.isEmpty()) {
      switchProblems.noted(refused.size() + " flows refused, " + refused.get(0).reason());
    }
    var problems = refused.stream().map(r -> ProblemSubjects.refused(network, name, r)).toList();
    board.report(this, channel, switchProblems.problems(problems));
  }
}
