package io.heddle.analysis.trace;

import io.heddle.analysis.trace.Trace.Changed;
import io.heddle.analysis.trace.Trace.Clashed;
import io.heddle.analysis.trace.Trace.Copied;
import io.heddle.analysis.trace.Trace.Exhausted;
import io.heddle.analysis.trace.Trace.Expired;
import io.heddle.analysis.trace.Trace.Hit;
import io.heddle.analysis.trace.Trace.Hop;
import io.heddle.analysis.trace.Trace.LearnedFlow;
import io.heddle.analysis.trace.Trace.Punted;
import io.heddle.analysis.trace.Trace.Resubmitted;
import io.heddle.analysis.trace.Trace.Step;
import io.heddle.analysis.trace.Trace.Tracked;
import io.heddle.analysis.trace.Trace.Tunnelled;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Processes one packet on one host. Flows learned meanwhile apply from the next packet on. The
 * visitor methods return whether the flow continues after the action.
 */
final class PipelineRun implements Action.Visitor<Boolean> {
  private final TracedNetwork fabric;
  private final TracedNetwork.Host host;
  private final TableLookUp lookUp;
  private final PacketState state;
  private final Packet arrived;
  private final ProcessingCounter counter = new ProcessingCounter();
  private List<Tunnelled> sent = new ArrayList<>();
  private List<Step> steps = new ArrayList<>();
  private LearnedState learned;
  private Optional<Hit> running = Optional.empty();

  /** Whether the datapath has dropped the packet, which ends all flows of this pass. */
  private boolean dropped;

  PipelineRun(
      TracedNetwork fabric, TracedNetwork.Host host, LearnedState known, PacketState state) {
    this.fabric = fabric;
    this.host = host;
    this.lookUp = new TableLookUp(fabric, host, known);
    this.learned = known;
    this.state = state;
    this.arrived = state.packet();
  }

  Hop hop(Table first, int ofport, Optional<Tunnelled> tunnel) {
    var failure = Optional.<String>empty();
    if (tunnel.isPresent()) {
      counter.decapsulated();
    }
    var top = steps;
    try {
      if (ofport == Tracer.CONTROLLER) {
        goTo(first);
      } else {
        match(first).ifPresent(this::take);
      }
    } catch (ProcessingCounter.LimitExceeded e) {
      failure = Optional.of(e.getMessage());
      sent = List.of();
    }
    return new Hop(host, ofport, tunnel, arrived, top, counter.cost(), failure);
  }

  /** Packets sent through tunnels. */
  List<Tunnelled> sent() {
    return sent;
  }

  /** What all switches have learned, including this packet's effect. */
  LearnedState learned() {
    return learned;
  }

  private void goTo(Table table) {
    counter.lookUp();
    match(table).ifPresent(this::take);
  }

  private Optional<Hit> match(Table table) {
    var looked = lookUp.in(table, state);
    steps.add(looked);
    return looked.hit();
  }

  private void take(Hit hit) {
    running = Optional.of(hit);
    perform(hit.actions(), hit.next());
  }

  private void perform(List<Action> actions, Optional<Table> next) {
    for (int i = 0; i < actions.size(); i++) {
      if (actions.get(i) instanceof Action.CheckLarger check) {
        performBoth(check, actions.subList(i + 1, actions.size()), next);
        return;
      }
      if (actions.get(i) instanceof Action.Recirculate again && !state.hashed()) {
        var rest = actions.subList(i + 1, actions.size());
        steps.add(new Changed(again));
        state.hash(learned.hashes());
        recirculate(steps, () -> perform(rest, next));
        return;
      }
      if (!actions.get(i).accept(this) || dropped) {
        return;
      }
    }
    next.ifPresent(this::goTo);
  }

  /**
   * Processes both outcomes of a check, as Open vSwitch does. The outcome that does not apply costs
   * look-ups too, and its flows learn, but its steps and packets are discarded.
   */
  private void performBoth(Action.CheckLarger check, List<Action> rest, Optional<Table> next) {
    boolean larger = state.packet().length() > check.bytes();
    var before = state.copy();
    var by = running;
    boolean lost = false;
    for (boolean way : List.of(true, false)) {
      state.set(check.to().field(), check.to().number(), 1, Bits.of(way ? 1 : 0));
      if (way == larger) {
        steps.add(new Changed(check));
        perform(rest, next);
        lost = dropped;
      } else {
        var real = steps;
        var left = sent;
        steps = new ArrayList<>();
        sent = new ArrayList<>();
        counter.discarded(() -> perform(rest, next));
        steps = real;
        sent = left;
      }
      state.become(before);
      running = by;
      dropped = false;
    }
    dropped = lost;
  }

  @Override
  public Boolean load(Action.Load load) {
    state.set(load.field(), load.offset(), load.width(), load.value());
    steps.add(new Changed(load));
    return true;
  }

  @Override
  public Boolean move(Action.Move move) {
    state.move(move);
    steps.add(new Changed(move));
    return true;
  }

  @Override
  public Boolean stacked(Action.Stacked stacked) {
    state.change(stacked);
    steps.add(new Changed(stacked));
    return true;
  }

  @Override
  public Boolean output(Action.Output output) {
    var step = PortOutput.step(host, output.port(), state);
    if (step instanceof Tunnelled tunnelled) {
      sent.add(tunnelled);
    }
    steps.add(step);
    return true;
  }

  @Override
  public Boolean resubmit(Action.Resubmit resubmit) {
    counter.lookUp();
    var outer = steps;
    var caller = running;
    var inner = new ArrayList<Step>();
    boolean later = resubmit.table().compareTo(caller.orElseThrow().key().table()) > 0;
    steps = inner;
    match(resubmit.table())
        .ifPresent(
            hit -> {
              if (later) {
                take(hit);
              } else {
                counter.nested(() -> take(hit));
              }
            });
    steps = outer;
    running = caller;
    steps.add(new Resubmitted(resubmit.table(), inner));
    return true;
  }

  @Override
  public Boolean multipath(Action.Multipath multipath) {
    state.set(multipath.to(), Bits.of(learned.hashes().member(multipath, state.packet())));
    steps.add(new Changed(multipath));
    return true;
  }

  @Override
  public Boolean select(Action.Select select) {
    var before = state.copy();
    var chosen = select.forMember(learned.hashes().member(select, state.hash(learned.hashes())));
    if (before.hashed()) {
      perform(chosen, Optional.empty());
    } else {
      recirculate(steps, () -> perform(chosen, Optional.empty()));
    }
    state.become(before);
    return true;
  }

  /** Only for packets that have a hash already. */
  @Override
  public Boolean recirculate(Action.Recirculate recirculate) {
    return true;
  }

  @Override
  public Boolean apart(Action.Apart apart) {
    return clone(new Action.Clone(apart.chosen(0)));
  }

  @Override
  public Boolean firstLive(Action.FirstLive first) {
    var up = first.ports().stream().filter(host.wires()::containsKey).findFirst();
    var value = up.map(Bits::of).orElse(Bits.ones(Action.FirstLive.WIDTH));
    state.set(first.to(), 0, Action.FirstLive.WIDTH, value);
    steps.add(new Changed(first));
    return true;
  }

  @Override
  public Boolean clone(Action.Clone clone) {
    if (running.orElseThrow().key().table() == Table.TUNNEL_OUT
        && clone.actions().contains(Action.resubmit(Table.TUNNEL_OUT))
        && !clone.actions().contains(Action.set(Mark.PACKED))) {
      // This copy of a long packet only makes Linux send the same error as the controller.
      return true;
    }
    var outer = steps;
    var before = state.copy();
    var inner = new ArrayList<Step>();
    steps = inner;
    perform(clone.actions(), Optional.empty());
    steps = outer;
    state.become(before);
    steps.add(new Copied(inner));
    return true;
  }

  @Override
  public Boolean learn(Action.Learn learn) {
    var entry = LearnedState.Entry.of(learn, state, running.orElseThrow());
    learned = learned.with(host.chassis(), entry);
    steps.add(new LearnedFlow(entry));
    return true;
  }

  @Override
  public Boolean decTtl(Action.DecTtl decTtl) {
    var ttl = state.get(Field.IP_TTL);
    if (ttl.filter(t -> t.low() <= 1).isPresent()) {
      steps.add(new Expired());
      return false;
    }
    ttl.ifPresent(t -> state.set(Field.IP_TTL, Bits.of(t.low() - 1)));
    steps.add(new Changed(decTtl));
    return true;
  }

  @Override
  public Boolean vlan(Action.Vlan vlan) {
    state.change(vlan);
    steps.add(new Changed(vlan));
    return true;
  }

  @Override
  public Boolean checkLarger(Action.CheckLarger check) {
    throw new IllegalStateException("the caller evaluates both results of a length check");
  }

  @Override
  public Boolean punt(Action.Punt punt) {
    steps.add(new Punted(punt, state.packet(), state.registers()));
    return true;
  }

  @Override
  public Boolean copy(Action.Copy copy) {
    steps.add(new Trace.Captured(copy.capture(), state.registers()));
    return true;
  }

  @Override
  public Boolean ct(Action.Ct ct) {
    var before = learned;
    var found = track(ct);
    if (fabric.tracking(host.chassis()).refuses(ct, found)) {
      steps.add(new Clashed(ct));
      learned = before;
      dropped = true;
      return false;
    }
    var inner = new ArrayList<Step>();
    ct.next().ifPresent(table -> comeBack(table, found, inner));
    state.untracked();
    steps.add(new Tracked(ct, found.text(), inner));
    return true;
  }

  private TrackingResult track(Action.Ct ct) {
    var known = learned.connections(host.chassis());
    var assumed = learned.assumed();
    if (assumed.isPresent()) {
      return assumed(ct, assumed.get(), known);
    }
    var found = TrackingResult.of(ct, state, known, fabric.tracking(host.chassis()));
    learned = learned.with(host.chassis(), found.connections());
    return found;
  }

  private TrackingResult assumed(
      Action.Ct ct, Set<ConnectionState> states, TrackedConnections known) {
    if (ct.next().isEmpty()) {
      // It stores a connection and looks none up.
      return TrackingResult.assumed(ct, state, states, Optional.empty(), known);
    }
    learned = learned.assumedOnce();
    int zone = TrackingResult.zone(ct.zone(), state);
    var table = running.orElseThrow().key().table();
    var connection = AssumedConnection.find(fabric, host, state, table, states, zone);
    return TrackingResult.assumed(ct, state, states, connection, known);
  }

  /** Continues with a copy that returns from connection tracking. */
  private void comeBack(Table table, TrackingResult found, List<Step> inner) {
    var before = state.copy();
    recirculate(
        inner,
        () -> {
          state.tracked(found);
          match(table).ifPresent(this::take);
        });
    state.become(before);
  }

  /**
   * The datapath sends the packet back. It is processed like a new one, but keeps its registers.
   *
   * @param inner receives the steps
   */
  private void recirculate(List<Step> inner, Runnable rest) {
    if (!counter.mayRecirculate() && fabric.limitsRecirculations(host.chassis())) {
      inner.add(new Exhausted());
      return;
    }
    var outer = steps;
    var caller = running;
    steps = inner;
    counter.recirculated(rest);
    dropped = false;
    running = caller;
    steps = outer;
  }

  @Override
  public Boolean ctClear(Action.CtClear clear) {
    state.untracked();
    return true;
  }

  @Override
  public Boolean zoneOwner(Action.ZoneOwner owner) {
    return true;
  }

  @Override
  public Boolean backendUse(Action.BackendUse use) {
    return true;
  }

  @Override
  public Boolean sample(Action.Sample sample) {
    steps.add(new Changed(sample));
    return true;
  }

  @Override
  public Boolean flushMeter(Action.FlushMeter flush) {
    steps.add(new Changed(flush));
    return true;
  }

  @Override
  public Boolean isolate(Action.Isolate isolate) {
    return true;
  }

  @Override
  public Boolean queue(Action.Queue queue) {
    steps.add(new Changed(queue));
    return true;
  }

  /** The trace is about one packet, which does not exceed a limit. */
  @Override
  public Boolean police(Action.Police police) {
    steps.add(new Changed(police));
    return true;
  }

  @Override
  public Boolean conjunction(Action.Conjunction conjunction) {
    throw new IllegalStateException("clauses are matched together with their conjunction");
  }
}
