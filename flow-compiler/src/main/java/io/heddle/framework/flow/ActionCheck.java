package io.heddle.framework.flow;

import static io.heddle.framework.flow.FlowCheck.checkActions;
import static io.heddle.framework.flow.FlowCheck.checkLifetime;
import static io.heddle.framework.flow.FlowCheck.checkStage;
import static io.heddle.framework.flow.FlowCheck.require;

import io.heddle.framework.flow.Translation.Kind;
import java.util.Arrays;
import java.util.List;

/** The rules of {@link FlowCheck} for each kind of action. */
record ActionCheck(Flow flow) implements Action.Visitor<Void> {
  @Override
  public Void load(Action.Load load) {
    checkWidth(flow, load.field(), load.offset(), load.width());
    boolean whole = load.value().within(Bits.ones(load.width())) && load.width() <= 64;
    require(whole, flow, "loads a value that is too wide");
    boolean readable = load.field().maskable() || load.width() == load.field().width();
    require(readable, flow, "loads a part of ", load.field(), ", which ovs-save cannot restore");
    boolean known = load.field() != Field.IN_PORT_REGISTER || load.equals(Action.mayReturn());
    require(known, flow, "invents an ingress port");
    writes(load.field(), load.offset(), load.width());
    if (load.flag().isPresent()) {
      checkLifetime(flow, load.flag().get());
    }
    return null;
  }

  @Override
  public Void move(Action.Move move) {
    checkWidth(flow, move.from(), move.fromOffset(), move.width());
    checkWidth(flow, move.to(), move.toOffset(), move.width());
    checkLifetime(flow, move.from(), move.fromOffset(), move.width());
    require(
        !DatapathCheck.splitsMegaflows(flow.table(), flow.match(), move),
        flow,
        "needs a megaflow for each ",
        move.from());
    writes(move.to(), move.toOffset(), move.width());
    return null;
  }

  @Override
  public Void stacked(Action.Stacked stacked) {
    require(Field.HEADERS.contains(stacked.header()), flow, "stacks ", stacked.header());
    writes(stacked.header(), 0, stacked.header().width());
    return null;
  }

  private void writes(Field field, int offset, int width) {
    require(field.writable(), flow, "writes ", field);
    checkLifetime(flow, field, offset, width);
  }

  @Override
  public Void output(Action.Output output) {
    require(output.port() > 0, flow, "outputs to an invalid port");
    return null;
  }

  @Override
  public Void resubmit(Action.Resubmit resubmit) {
    var table = resubmit.table();
    boolean forward = table.compareTo(flow.table()) > 0;
    require(
        forward
            || table.entrance()
            || (table == flow.table() && flipsMatchedBit(flow.actions(), flow)),
        flow,
        "goes back to ",
        table);
    checkStage(flow, table);
    return null;
  }

  @Override
  public Void multipath(Action.Multipath multipath) {
    var to = multipath.to();
    require(multipath.members() > 1, flow, "has fewer than two next hops to choose from");
    checkLifetime(flow, flow.table(), to, to.all());
    return null;
  }

  @Override
  public Void select(Action.Select select) {
    int members = select.members();
    boolean some = members > 1 && members < 1 << Action.Select.WIDTH;
    require(some, flow, "selects one of ", members);
    select.chosen(0).forEach(action -> action.accept(this));
    return null;
  }

  @Override
  public Void recirculate(Action.Recirculate recirculate) {
    return null;
  }

  @Override
  public Void apart(Action.Apart apart) {
    return apart.chosen(0).get(0).accept(this);
  }

  @Override
  public Void firstLive(Action.FirstLive first) {
    require(!first.ports().isEmpty(), flow, "has no ports to choose from");
    checkWidth(flow, first.to(), 0, Action.FirstLive.WIDTH);
    writes(first.to(), 0, Action.FirstLive.WIDTH);
    return null;
  }

  @Override
  public Void clone(Action.Clone clone) {
    checkActions(flow, clone.actions());
    return null;
  }

  @Override
  public Void learn(Action.Learn learn) {
    require(learn.table().learned(), flow, "learns into " + learn.table());
    learn.specs().forEach(spec -> learn(learn.table(), spec));
    return null;
  }

  @Override
  public Void decTtl(Action.DecTtl decTtl) {
    return null;
  }

  @Override
  public Void vlan(Action.Vlan vlan) {
    var tag = flow.match().get(Field.VLAN_TCI);
    boolean tagged = tag.filter(tci -> (tci.value().low() & 0x1000) != 0).isPresent();
    require(tagged || vlan == Action.Vlan.PUSH, flow, "removes a tag that it does not match");
    return null;
  }

  @Override
  public Void checkLarger(Action.CheckLarger check) {
    require(check.bytes() > 0 && check.bytes() <= 0xffff, flow, "checks for an invalid length");
    checkLifetime(flow, check.to());
    return null;
  }

  @Override
  public Void punt(Action.Punt punt) {
    punt.reason()
        .registers()
        .forEach(r -> checkLifetime(flow, flow.table(), r, Register.besideFlags(r)));
    punt.reason().flags().forEach(f -> checkLifetime(flow, f));
    return null;
  }

  @Override
  public Void copy(Action.Copy copy) {
    require(flow.actions().size() == 1, flow, "does more than copy packets for a capture");
    return null;
  }

  @Override
  public Void ct(Action.Ct ct) {
    require(
        Prerequisites.met(Field.IP_PROTO, flow.match()), flow, "tracks packets that may not be IP");
    if (ct.zone() instanceof Action.Zone.Number zone) {
      require(zone.number() >= 0 && zone.number() <= 0xffff, flow, "uses zone ", zone.number());
    } else if (ct.zone() instanceof Action.Zone.In in) {
      checkLifetime(flow, in.field(), in.offset(), 16);
    }
    if (ct.next().isPresent()) {
      var next = ct.next().get();
      require(flow.table().recirculates(), flow, "gets packets back from connection tracking");
      boolean again =
          next == flow.table() && (matchesOnce(flow.match(), ct.zone()) || clearsOwnFlag(flow));
      require(again || next.compareTo(flow.table()) > 0, flow, "goes back to ", next);
      checkStage(flow, next);
    }
    boolean lasting = ct.translation().filter(t -> t.kind() != Kind.EXISTING).isPresent();
    require(ct.commit() || (ct.writes().isEmpty() && !lasting), flow, "does not commit ", ct);
    DatapathCheck.fault(flow, ct).ifPresent(fault -> require(false, flow, fault));
    for (var write : ct.writes()) {
      keep(write);
    }
    return null;
  }

  private void keep(Action write) {
    if (write instanceof Action.Load load) {
      checkWidth(flow, load.field(), load.offset(), load.width());
      require(load.field().kept(), flow, "keeps ", load.field(), " with a connection");
    } else if (write instanceof Action.Move move) {
      checkWidth(flow, move.from(), move.fromOffset(), move.width());
      checkWidth(flow, move.to(), move.toOffset(), move.width());
      checkLifetime(flow, move.from(), move.fromOffset(), move.width());
      require(move.to().kept(), flow, "keeps ", move.to(), " with a connection");
    } else {
      require(false, flow, "does ", write, " with a connection");
    }
  }

  @Override
  public Void ctClear(Action.CtClear clear) {
    return null;
  }

  @Override
  public Void conjunction(Action.Conjunction conjunction) {
    int clauses = conjunction.clauses();
    require(clauses >= 2 && clauses <= 64, flow, "has ", clauses, " clauses");
    int clause = conjunction.clause();
    require(clause >= 0 && clause < clauses, flow, "is clause ", clause, " of ", clauses);
    boolean first =
        flow.match().get(Field.CONJUNCTION).filter(id -> !id.value().isZero()).isEmpty();
    require(first, flow, "is a clause of another conjunction's result");
    return null;
  }

  @Override
  public Void zoneOwner(Action.ZoneOwner owner) {
    int zone = owner.zone();
    require(zone > 0 && zone <= 0xffff, flow, "declares an owner of zone ", zone);
    return null;
  }

  @Override
  public Void backendUse(Action.BackendUse use) {
    require(Family.of(use.service()) == Family.of(use.backend()), flow, "mixes IP versions");
    return null;
  }

  @Override
  public Void sample(Action.Sample sample) {
    boolean some = sample.probability() > 0 && sample.probability() <= 0xffff;
    require(some, flow, "samples with an invalid probability");
    return null;
  }

  @Override
  public Void flushMeter(Action.FlushMeter flush) {
    return null;
  }

  @Override
  public Void isolate(Action.Isolate isolate) {
    return null;
  }

  @Override
  public Void queue(Action.Queue queue) {
    require(queue.id() > 0, flow, "uses queue ", queue.id());
    return null;
  }

  @Override
  public Void police(Action.Police police) {
    require(police.limit().rate() > 0, flow, "lets no packet pass");
    return null;
  }

  private void learn(Table learned, Action.Spec spec) {
    if (spec instanceof Action.Spec.MatchField match) {
      require(learned.matches().contains(match.to()), flow, "learns to match " + match.to());
      checkWidth(flow, match.from(), 0, match.width());
      require(match.width() == match.to().width() || match.to().maskable(), flow, "learns bits");
      // The lowest bits of a wider field can fill a whole one.
      boolean fits = match.from().width() == match.to().width();
      fits |= match.width() == match.to().width();
      require(fits, flow, "learns " + match.to() + " from " + match.from());
      copies(learned, match.from(), match.to());
    } else if (spec instanceof Action.Spec.MatchValue match) {
      require(learned.matches().contains(match.to()), flow, "learns to match " + match.to());
      var mask = Bits.ones(match.width());
      var spare = match.value().and(mask.not());
      require(spare.isZero(), flow, "learns to match a value that is too wide");
      require(mask.equals(match.to().all()) || match.to().maskable(), flow, "learns bits");
      checkLifetime(flow, learned, match.to(), mask);
    } else if (spec instanceof Action.Spec.LoadField load) {
      boolean fits = load.from().width() == load.to().width();
      require(fits, flow, "learns " + load.to() + " from " + load.from());
      copies(learned, load.from(), load.to());
    } else if (spec instanceof Action.Spec.LoadValue load) {
      var spare = load.value().and(load.to().all().not());
      require(spare.isZero(), flow, "learns to load a value that is too wide");
      checkLifetime(flow, learned, load.to(), load.to().all());
    }
  }

  private void copies(Table learned, Field from, Field to) {
    checkLifetime(flow, flow.table(), from, from.all());
    checkLifetime(flow, learned, to, to.all());
  }

  /** Whether packets stop to match when they are tracked in this zone. */
  private static boolean matchesOnce(Match match, Action.Zone zone) {
    var tracked = Bits.of(ConnectionState.TRACKED.bit());
    return match
            .get(Field.CT_STATE)
            .filter(state -> state.mask().overlaps(tracked) && !state.value().overlaps(tracked))
            .isPresent()
        || (zone instanceof Action.Zone.Number next
            && match.get(Field.CT_ZONE).isPresent()
            && !match.requires(Field.CT_ZONE, next.number()));
  }

  /** Whether a flow clears a flag that it requires. */
  private static boolean clearsOwnFlag(Flow flow) {
    return Arrays.stream(Flag.values())
        .anyMatch(
            flag ->
                flow.actions().contains(Action.clear(flag))
                    && !flow.match().overlaps(Match.ALL.and(flag, false)));
  }

  /** Whether a flow changes a bit that it matches, so that its packets match no more. */
  private static boolean flipsMatchedBit(List<Action> actions, Flow flow) {
    return actions.stream()
        .anyMatch(
            action ->
                (action instanceof Action.Load load && flipsMatchedBit(load, flow))
                    || (action instanceof Action.Clone copy
                        && flipsMatchedBit(copy.actions(), flow)));
  }

  private static boolean flipsMatchedBit(Action.Load load, Flow flow) {
    var bit = Bits.of(1).shiftLeft(load.offset());
    return load.width() == 1
        && !flow.match()
            .overlaps(Match.ALL.and(load.field(), load.value().shiftLeft(load.offset()), bit));
  }

  private static void checkWidth(Flow flow, Field field, int offset, int width) {
    require(offset >= 0 && width > 0 && offset + width <= field.width(), flow, "exceeds ", field);
  }
}
