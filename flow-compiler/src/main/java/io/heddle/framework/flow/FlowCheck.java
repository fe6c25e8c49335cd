package io.heddle.framework.flow;

import com.google.common.base.Joiner;
import io.heddle.framework.flow.Translation.Kind;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Checks rules that all flows must follow. A violation is a bug, never the result of bad input. */
final class FlowCheck {
  private static final Set<Field> DISCOVERY =
      EnumSet.of(Field.ND_TARGET, Field.ND_SLL, Field.ND_TLL);

  /**
   * The bits that flows have used rightly, by table number and field, so that their registers are
   * searched only once. Needs no lock: a lost entry is found again.
   */
  private static final Bits[][] ALIVE = new Bits[1 << Byte.SIZE][Field.values().length];

  private FlowCheck() {}

  static void check(Flow flow) {
    var table = flow.table();
    require(!table.learned(), flow, "is in a table that only the switch fills");
    // Loops by index, here and below, because there are very many flows.
    var match = flow.match();
    for (int i = 0; i < match.size(); i++) {
      checkMatch(flow, match.field(i), match.mask(i));
    }
    for (int i = 0; i < match.sharedFlags().size(); i++) {
      checkLifetime(flow, match.sharedFlags().get(i));
    }
    checkActions(flow, flow.actions());
    require(punts(flow.actions()) <= 1, flow, "punts twice");
    boolean first = polices(flow.actions()) == (flow.police().isPresent() ? 1 : 0);
    require(first, flow, "limits packets after another action");
    require(
        flow.police().isEmpty() || DatapathCheck.flushesMeter(flow.actions()),
        flow,
        "does not flush its meter, which can hang ovs-vswitchd");
    checkConjunctions(flow);
  }

  static void checkBand(Flow flow, Band band) {
    var bands = flow.table().bands();
    boolean own = bands.isPresent() && bands.get().names().containsKey(band);
    require(own, flow, "names a band of another table");
    require(band.contains(flow.priority()), flow, "is outside its band, ", band);
  }

  static void checkPlaced(Flow flow, boolean placed) {
    require(placed || !flow.table().hasBands(), flow, "names none of its table's bands");
  }

  static void checkCause(Flow flow) {
    boolean declared = !flow.drops() || flow.cause().isPresent();
    require(declared, flow, "drops packets, but neither it nor its table declares a cause");
  }

  /** Open vSwitch accepts only notes beside conjunction actions. */
  private static void checkConjunctions(Flow flow) {
    int conjunctions = 0;
    for (int i = 0; i < flow.actions().size(); i++) {
      conjunctions += flow.actions().get(i) instanceof Action.Conjunction ? 1 : 0;
    }
    boolean alone = conjunctions == 0 || conjunctions == flow.actions().size();
    require(alone, flow, "combines a conjunction with something else");
  }

  /**
   * Whether the action translates the packet. Only the packet that returns from connection tracking
   * can be used then: in the rest of the flow Open vSwitch matches the old headers but sends the
   * new ones.
   */
  private static boolean translates(Action action) {
    return action instanceof Action.Ct ct && ct.translation().isPresent();
  }

  /** Checks only the next table; the rest of the flow was checked before. */
  static void checkNext(Flow flow, Table next) {
    var actions = flow.actions();
    boolean translated = !actions.isEmpty() && translates(actions.get(actions.size() - 1));
    require(!translated, flow, "continues with a translated packet");
    boolean clause = !actions.isEmpty() && actions.get(0) instanceof Action.Conjunction;
    require(!clause, flow, "combines a conjunction with something else");
    require(next.compareTo(flow.table()) > 0, flow, "goes back to ", next);
    checkStage(flow, next);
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

  /** A packet must enter a stage at its first table; other tables are internal to the stage. */
  private static void checkStage(Flow flow, Table next) {
    boolean entered = next.stage() == flow.table().stage() || next == Table.first(next.stage());
    require(entered, flow, "enters a stage in the middle, at ", next);
  }

  /** Includes copies, because each one loads the meter and the controller. */
  private static int punts(List<Action> actions) {
    int punts = 0;
    for (int i = 0; i < actions.size(); i++) {
      var action = actions.get(i);
      if (action instanceof Action.Clone clone) {
        punts += punts(clone.actions());
      } else if (action instanceof Action.Punt) {
        punts++;
      }
    }
    return punts;
  }

  private static int polices(List<Action> actions) {
    int polices = 0;
    for (int i = 0; i < actions.size(); i++) {
      if (actions.get(i) instanceof Action.Clone clone) {
        polices += polices(clone.actions());
      } else if (actions.get(i) instanceof Action.Police) {
        polices++;
      }
    }
    return polices;
  }

  private static void checkMatch(Flow flow, Field field, Bits mask) {
    // A table that declares FLAGS may match all flags, whichever field contains them.
    var declared = mask.overlaps(Register.besideFlags(field)) ? field : Field.FLAGS;
    require(flow.table().matches().contains(declared), flow, "matches ", field);
    require(
        mask.equals(field.all()) || field.maskable(), flow, "matches only some bits of ", field);
    checkLifetime(flow, flow.table(), field, mask);
    boolean twice = field == Field.MARKS && flow.match().get(Field.FUNCTION).isPresent();
    require(!twice, flow, "matches two fields of one register, which OpenFlow refuses");
    require(
        !DatapathCheck.preventsOffload(flow.table(), field, mask),
        flow,
        "matches snat or dnat, which TC lacks");
  }

  private static void checkActions(Flow flow, List<Action> actions) {
    var check = new ActionCheck(flow);
    boolean enters = false;
    boolean clears = flow.table().stage() == Stage.ARRIVAL;
    boolean toIpv4 = false;
    boolean toIpv6 = false;
    for (int i = 0; i < actions.size(); i++) {
      clears |= actions.get(i) instanceof Action.CtClear;
      if (actions.get(i) instanceof Action.Load load) {
        enters |= load.field() == Field.DATAPATH;
        toIpv4 |= load.field() == Field.TUNNEL_DST_IPV4;
        toIpv6 |= load.field() == Field.TUNNEL_DST_IPV6;
      }
      actions.get(i).accept(check);
    }
    require(clears || !enters, flow, "takes a connection into another datapath");
    require(!toIpv4 || !toIpv6, flow, "writes tunnel addresses of both IP versions");
    for (int i = 0; i < actions.size() - 1; i++) {
      require(!translates(actions.get(i)), flow, "continues with a translated packet");
    }
  }

  private record ActionCheck(Flow flow) implements Action.Visitor<Void> {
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
    public Void ct(Action.Ct ct) {
      require(
          Prerequisites.met(Field.IP_PROTO, flow.match()),
          flow,
          "tracks packets that may not be IP");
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
  }

  private static void checkLifetime(Flow flow, Flag flag) {
    require(flag.isAliveIn(flow.table()), flow, "is outside the lifetime of ", flag);
  }

  private static void checkLifetime(Flow flow, Field field, int offset, int width) {
    checkLifetime(flow, flow.table(), field, Bits.ones(width).shiftLeft(offset));
  }

  /**
   * Checks that a header is used only if the match requires it, a register only within its
   * lifetime, and only flags that have names.
   */
  private static void checkLifetime(Flow flow, Table table, Field field, Bits bits) {
    require(
        Prerequisites.met(field, flow.match()),
        flow,
        "uses a header that packets may lack: ",
        field);
    // Open vSwitch accepts this, but leaves the field out of the kernel's cached flow.
    boolean cached = !DISCOVERY.contains(field) || flow.match().requires(Field.ICMPV6_CODE, 0);
    require(cached, flow, "does not match the ICMPv6 code, but uses ", field);
    var alive = ALIVE[table.number()][field.ordinal()];
    if (alive == null || !bits.within(alive)) {
      checkRegisters(flow, table, field, bits);
      ALIVE[table.number()][field.ordinal()] = alive == null ? bits : alive.or(bits);
    }
  }

  private static void checkRegisters(Flow flow, Table table, Field field, Bits bits) {
    if (field.scratch()) {
      var scratch = Register.scratch(field);
      require(scratch.lifetime().includes(table), flow, "uses ", scratch, " in ", table);
      return;
    }
    var registers = Register.in(field);
    var nameless = bits;
    for (int i = 0; i < registers.size(); i++) {
      var register = registers.get(i);
      if (register.overlaps(bits) && register.lifetime().includes(table)) {
        nameless =
            nameless.within(register.bits()) ? Bits.ZERO : nameless.and(register.bits().not());
      }
    }
    if (!registers.isEmpty() && !nameless.isZero()) {
      var unnamed = nameless;
      var dead = registers.stream().filter(register -> register.overlaps(unnamed)).toList();
      require(
          false, flow, "uses ", dead.isEmpty() ? nameless + " of " + field : dead, " in ", table);
    }
  }

  private static void checkWidth(Flow flow, Field field, int offset, int width) {
    require(offset >= 0 && width > 0 && offset + width <= field.width(), flow, "exceeds ", field);
  }

  /** Takes the message in parts, because it is hardly ever needed as text. */
  private static void require(boolean holds, Flow flow, Object... fault) {
    if (!holds) {
      throw new IllegalArgumentException(flow + " " + Joiner.on("").join(fault));
    }
  }

  // A flow passes dozens of checks, so the usual ones create no array of arguments.

  private static void require(boolean holds, Flow flow, String fault) {
    require(holds, flow, fault, "");
  }

  private static void require(boolean holds, Flow flow, String fault, Object subject) {
    if (!holds) {
      throw new IllegalArgumentException(flow + " " + fault + subject);
    }
  }
}
