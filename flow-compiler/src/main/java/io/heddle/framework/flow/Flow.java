package io.heddle.framework.flow;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.hash.Hashing;
import io.heddle.runtime.Recent;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One flow of a table. Its cookie is a hash of all its other parts: flows with equal cookies are
 * equal, and a switch that has a cookie has the flow.
 */
public final class Flow {
  /** The length of an action as text. */
  private static final int TYPICAL_ACTION = 40;

  private static final List<DropCause> CAUSES = List.of(DropCause.values());
  private static final byte UNDECLARED = -1;

  /** Of several hundred thousand actions that set a register, only a few thousand differ. */
  static final Recent<Action> ACTIONS = new Recent<>();

  private static final Recent<List<Action>> SHORT_LISTS = new Recent<>();

  private final Table table;

  /** 16 bits, so that the next two fields take no memory of their own. */
  private final char priority;

  /** Whether the priority came from a band of the table, or is that of the miss flow. */
  private final boolean placed;

  /** The position of its own {@link DropCause}, or {@link #UNDECLARED}. */
  private final byte cause;

  private final Match match;
  private final List<Action> actions;

  /** Null for none, to save memory: there are very many flows. */
  private final Table next;

  /** Computed on first use; 0 before. */
  private volatile long cookie;

  private Flow(
      Table table,
      int priority,
      boolean placed,
      Match match,
      List<Action> actions,
      Table next,
      byte cause) {
    this.cause = cause;
    checkArgument(priority >= 0 && priority <= 0xffff, "%s has no priority %s", table, priority);
    this.table = table;
    this.priority = (char) priority;
    this.placed = placed;
    this.match = match;
    this.actions = actions;
    this.next = next;
  }

  private static Flow checked(
      Table table, int priority, boolean placed, Match match, List<Action> actions) {
    var flow = new Flow(table, priority, placed, match, shared(actions), null, UNDECLARED);
    FlowCheck.check(flow);
    return flow;
  }

  /** Most flows only set a register or two. */
  private static List<Action> shared(List<Action> actions) {
    boolean loads =
        !actions.isEmpty()
            && actions.size() <= 2
            && actions.get(0) instanceof Action.Load
            && actions.get(actions.size() - 1) instanceof Action.Load;
    return loads ? SHORT_LISTS.shared(actions) : actions;
  }

  /** Creates a flow that ends after its actions. Without actions it drops the packet. */
  public static Flow of(Table table, Priority priority, Match match, Action... actions) {
    return of(table, priority, match, List.of(actions));
  }

  public static Flow of(Table table, Priority priority, Match match, List<Action> actions) {
    var flow =
        checked(table, priority.value(), priority.band().isPresent(), match, List.copyOf(actions));
    var band = priority.band();
    if (band.isPresent()) {
      FlowCheck.checkBand(flow, band.get());
    }
    return flow;
  }

  /** The same for a table without bands. */
  public static Flow of(Table table, int priority, Match match, Action... actions) {
    return checked(table, priority, false, match, List.of(actions));
  }

  public static Flow of(Table table, int priority, Match match, List<Action> actions) {
    return checked(table, priority, false, match, List.copyOf(actions));
  }

  /** The flow that sends all other packets to {@link Table#miss}. */
  public static Flow onMiss(Table table) {
    return checked(table, 0, true, Match.ALL, List.of()).proceed();
  }

  /** A flow that drops all other packets, as a table without {@link Table#miss} does anyway. */
  public static Flow dropOnMiss(Table table) {
    var flow = checked(table, 0, true, Match.ALL, List.of());
    return table.drops().map(flow::because).orElse(flow);
  }

  /** Returns a flow with the same priority, next table and cause. */
  public Flow with(Match otherMatch, List<Action> otherActions) {
    var flow =
        new Flow(
            table, priority, placed, otherMatch, shared(List.copyOf(otherActions)), null, cause);
    FlowCheck.check(flow);
    return next == null ? flow : flow.then(next);
  }

  /**
   * Checks that the flow may stand beside those of other features.
   *
   * @throws IllegalArgumentException if its table has bands and it names none, or if it drops
   *     packets without a cause
   */
  public void checkShared() {
    FlowCheck.checkPlaced(this, placed);
    FlowCheck.checkCause(this);
  }

  /** Returns the same flow, which drops or rejects its packets for this cause. */
  public Flow because(DropCause why) {
    return new Flow(table, priority, placed, match, actions, next, (byte) why.ordinal());
  }

  /** The cause that the flow itself declares. */
  public Optional<DropCause> ownCause() {
    return cause == UNDECLARED ? Optional.empty() : Optional.of(CAUSES.get(cause));
  }

  /** Why it drops or rejects its packets; empty if it does neither. */
  public Optional<DropCause> cause() {
    return cause == UNDECLARED && drops() ? table.dropsByFlow() : ownCause();
  }

  /** Whether packets end here, and are at most sampled. */
  boolean drops() {
    for (int i = 0; i < actions.size(); i++) {
      if (!(actions.get(i) instanceof Action.Sample)) {
        return false;
      }
    }
    return next == null;
  }

  /** Returns the same flow, continued in a later table of the same stage. */
  public Flow then(Table later) {
    var flow = new Flow(table, priority, placed, match, actions, later, cause);
    FlowCheck.checkNext(flow, later);
    return flow;
  }

  /** Returns the same flow, continued at the start of a later stage. */
  public Flow then(Stage later) {
    return then(Table.first(later));
  }

  /** Returns the same flow, continued as if no flow of the table matched. */
  public Flow proceed() {
    return then(table.miss().orElseThrow(() -> new IllegalStateException(table + " drops")));
  }

  public Table table() {
    return table;
  }

  /** From 0 to 65535; of all matching flows the one with the highest priority applies. */
  public int priority() {
    return priority;
  }

  public Match match() {
    return match;
  }

  public List<Action> actions() {
    return actions;
  }

  /** The table in which the packet continues after the actions. */
  public Optional<Table> next() {
    return Optional.ofNullable(next);
  }

  /** The action that sends packets to the controller; a flow has at most one. */
  public Optional<Action.Punt> punt() {
    return punt(actions);
  }

  /** The limit on packets of the flow; only the first action can have one. */
  public Optional<Limit> police() {
    return !actions.isEmpty() && actions.get(0) instanceof Action.Police police
        ? Optional.of(police.limit())
        : Optional.empty();
  }

  private static Optional<Action.Punt> punt(List<Action> actions) {
    for (var action : actions) {
      if (action instanceof Action.Punt punt) {
        return Optional.of(punt);
      }
      if (action instanceof Action.Clone clone) {
        var inside = punt(clone.actions());
        if (inside.isPresent()) {
          return inside;
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Passes on the actions that depend on state of the switch beside its flows: a meter, a group or
   * tracked connections.
   */
  public void forEachNeed(Consumer<Action> each) {
    forEachNeed(actions, each);
  }

  private static void forEachNeed(List<Action> actions, Consumer<Action> each) {
    for (int i = 0; i < actions.size(); i++) {
      var action = actions.get(i);
      if (action instanceof Action.Clone clone) {
        forEachNeed(clone.actions(), each);
      } else if (action instanceof Action.Punt
          || action instanceof Action.Copy
          || action instanceof Action.Police
          || action instanceof Action.ZoneOwner
          || action instanceof Action.BackendUse
          || action instanceof Action.Group) {
        each.accept(action);
      }
    }
  }

  public long cookie() {
    if (cookie == 0) {
      cookie = hash();
    }
    return cookie;
  }

  /**
   * Hashes numbers directly, and actions as text. The result is the same in all releases, or an
   * upgrade would replace every flow. Guava's own buffer would take each character singly.
   */
  private long hash() {
    var text = new StringBuilder(TYPICAL_ACTION * actions.size());
    actions.forEach(action -> text.append(action).append(','));
    appendTables(actions, text);
    var chars = new char[text.length()];
    text.getChars(0, chars.length, chars, 0);
    int numbers = 4 * Integer.BYTES + match.size() * (Integer.BYTES + 4 * Long.BYTES);
    var out =
        ByteBuffer.allocate(numbers + Character.BYTES * chars.length)
            .order(ByteOrder.LITTLE_ENDIAN);
    out.putInt(table.number()).putInt(priority).putInt(next == null ? -1 : next.number());
    match.forEach(
        (field, m) -> {
          out.putInt(field.header());
          out.putLong(m.value().high()).putLong(m.value().low());
          out.putLong(m.mask().high()).putLong(m.mask().low());
        });
    // Marks the end of the match; no field has the header 0.
    out.putInt(0).asCharBuffer().put(chars);
    return Hashing.farmHashFingerprint64().hashBytes(out.array()).asLong();
  }

  /** The text of an action has the name of a table or flag, but the switch gets its number. */
  private static void appendTables(List<Action> actions, StringBuilder out) {
    for (int i = 0; i < actions.size(); i++) {
      var action = actions.get(i);
      if (action instanceof Action.Resubmit resubmit) {
        out.append((char) resubmit.table().number()).append((char) 0);
      } else if (action instanceof Action.Ct ct && ct.next().isPresent()) {
        out.append((char) ct.next().get().number()).append((char) 0);
      } else if (action instanceof Action.Learn learn) {
        out.append((char) learn.table().number()).append((char) 0);
      } else if (action instanceof Action.Select select) {
        out.append((char) select.next().number()).append((char) 0);
      } else if (action instanceof Action.Apart apart) {
        out.append((char) apart.next().number()).append((char) 0);
      } else if (action instanceof Action.CheckLarger check && check.to().isShared()) {
        out.append((char) check.to().number()).append((char) 0);
      } else if (action instanceof Action.Clone clone) {
        appendTables(clone.actions(), out);
      }
    }
  }

  /** Identifies a flow within a switch. */
  public record Key(Table table, int priority, Match match) {}

  public Key key() {
    return new Key(table, priority, match);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Flow flow && flow.cookie() == cookie();
  }

  @Override
  public int hashCode() {
    return Long.hashCode(cookie());
  }

  @Override
  public String toString() {
    var text = new StringBuilder();
    text.append("table=").append(table.number()).append(' ').append(table);
    text.append(" priority=").append(priority()).append(' ').append(match).append(" actions=");
    actions.forEach(a -> text.append(a).append(','));
    text.append(next().map(t -> "goto " + t).orElse(actions.isEmpty() ? "drop" : "end"));
    return text.toString();
  }
}
