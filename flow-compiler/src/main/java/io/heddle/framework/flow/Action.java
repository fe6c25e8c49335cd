package io.heddle.framework.flow;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An action of a flow. Actions are applied to the packet in order. */
public sealed interface Action extends GroupActions, PacketActions, StatefulActions
    permits PacketActions.Load,
        PacketActions.Move,
        PacketActions.Stacked,
        Action.Output,
        Action.Resubmit,
        GroupActions.Multipath,
        GroupActions.Group,
        GroupActions.FirstLive,
        Action.Clone,
        StatefulActions.Learn,
        PacketActions.DecTtl,
        PacketActions.Vlan,
        PacketActions.CheckLarger,
        Action.Punt,
        Action.Copy,
        StatefulActions.Ct,
        StatefulActions.CtClear,
        Action.Conjunction,
        StatefulActions.ZoneOwner,
        StatefulActions.BackendUse,
        PacketActions.Sample,
        PacketActions.Police,
        PacketActions.FlushMeter,
        Action.Isolate,
        PacketActions.Queue {
  <R> R accept(Visitor<R> visitor);

  /** One method per type of action. */
  interface Visitor<R> {
    R load(Load load);

    R move(Move move);

    R stacked(Stacked stacked);

    R output(Output output);

    R resubmit(Resubmit resubmit);

    R multipath(Multipath multipath);

    R select(Select select);

    R recirculate(Recirculate recirculate);

    R apart(Apart apart);

    R firstLive(FirstLive first);

    R clone(Clone clone);

    R learn(Learn learn);

    R decTtl(DecTtl decTtl);

    R vlan(Vlan vlan);

    R checkLarger(CheckLarger check);

    R punt(Punt punt);

    R copy(Copy copy);

    R ct(Ct ct);

    R ctClear(CtClear clear);

    R conjunction(Conjunction conjunction);

    R zoneOwner(ZoneOwner owner);

    R backendUse(BackendUse use);

    R sample(Sample sample);

    R police(Police police);

    R flushMeter(FlushMeter flush);

    R isolate(Isolate isolate);

    R queue(Queue queue);
  }

  /**
   * Sends the packet in its current state to an OpenFlow port. Does nothing if the packet arrived
   * through this port.
   */
  record Output(int port) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.output(this);
    }

    @Override
    public String toString() {
      return "output:" + port;
    }
  }

  /**
   * Looks the packet up in a table, then continues with the next action. Changes made by that
   * table's flows remain.
   */
  record Resubmit(Table table) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.resubmit(this);
    }

    @Override
    public String toString() {
      return "resubmit(," + table + ")";
    }
  }

  /** Applies the actions to a copy of the packet and its registers. */
  record Clone(List<Action> actions) implements Action {
    public Clone {
      actions = List.copyOf(actions);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.clone(this);
    }

    @Override
    public String toString() {
      return "clone(" + String.join(",", actions.stream().map(Object::toString).toList()) + ")";
    }
  }

  /**
   * Sends the packet in its current state and its registers to the controller, unless the meter's
   * limit is exceeded. The other actions are not affected.
   *
   * @param subject a number that the controller gets back with the packet; 0 for none
   */
  record Punt(io.heddle.framework.flow.Punt reason, Limit limit, int subject) implements Action {
    /**
     * @param share number of the meter within the reason's meters, less than {@link Meter#SHARES}
     */
    public Punt(io.heddle.framework.flow.Punt reason, int share) {
      this(reason, reason.meter().limit(share), 0);
    }

    public Punt(io.heddle.framework.flow.Punt reason) {
      this(reason, Meter.SHARED);
    }

    /** ID of the meter on the switch. */
    public int meterId() {
      return limit.id();
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.punt(this);
    }

    /**
     * Text that identifies the reason and the subject in the packet-in; {@link #read} parses it.
     * With a subject or the meter of a row it contains the limit, so that the flow changes when the
     * limit does.
     */
    public String note() {
      boolean builtIn = limit.id() != 0 && !Meter.defined(limit.id());
      return subject == 0 && builtIn
          ? reason.name()
          : reason.name() + " " + subject + " " + limit.text();
    }

    /** Parses a note, which does not contain the meter's ID; empty if it is not one of ours. */
    public static Optional<Punt> read(String note) {
      var parts = note.split(" ", -1);
      var reason = io.heddle.framework.flow.Punt.named(parts[0]);
      if (parts.length == 1) {
        return reason.map(Punt::new);
      }
      return reason
          .filter(r -> parts.length == 3 && parts[1].matches("0|[1-9]\\d{0,8}"))
          .flatMap(r -> Limit.read(parts[2]).map(l -> new Punt(r, l, Integer.parseInt(parts[1]))));
    }

    @Override
    public String toString() {
      return "punt(" + note() + ",meter=" + meterId() + ")";
    }
  }

  /**
   * Sends a copy of the packet to a capture, unless the meter's limit is exceeded. Copies have
   * their own queue in the switch, so they displace no {@link Punt}.
   *
   * @param payload whether the capture keeps more than the headers
   */
  record Copy(UUID capture, boolean payload, Limit limit) implements Action {
    private static final Pattern NOTE =
        Pattern.compile("COPY (\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}) (true|false)");

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.copy(this);
    }

    /** The text in the packet-in. */
    public String note() {
      return "COPY " + capture + " " + payload;
    }

    /** Parses a note, which does not contain the limit; empty if it is not that of a copy. */
    public static Optional<Copy> read(String note) {
      var unknown = new Limit(0, Limit.Unit.KILOBITS, 0, 0);
      return Optional.of(NOTE.matcher(note))
          .filter(Matcher::matches)
          .map(
              m ->
                  new Copy(UUID.fromString(m.group(1)), Boolean.parseBoolean(m.group(2)), unknown));
    }

    @Override
    public String toString() {
      return "copy(" + note() + ",meter=" + limit.id() + ")";
    }
  }

  /**
   * Makes the flow a clause of a conjunction. If the packet matches a flow of each clause, the flow
   * that matches {@link Field#CONJUNCTION} with this ID applies, at the clauses' priority. A flow
   * with this action can have no other type of action.
   *
   * @param clause number of the clause, from 0
   * @param clauses number of clauses, 2 to 64
   */
  record Conjunction(int id, int clause, int clauses) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.conjunction(this);
    }

    @Override
    public String toString() {
      return "conjunction(" + id + "," + (clause + 1) + "/" + clauses + ")";
    }
  }

  /**
   * Keeps a limit on the surrounding copy from affecting later ones. Open vSwitch up to 3.7
   * performs all copies of a packet in one list of actions, and {@link Police} ends this list. An
   * action that it cannot undo makes it separate the copy, so this is one that does nothing. It
   * changes the ingress port, so it must be the last action of the copy.
   */
  record Isolate() implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.isolate(this);
    }

    @Override
    public String toString() {
      return "isolate";
    }
  }

  static Action ctClear() {
    return new CtClear();
  }

  static Action load(Field field, long value) {
    return load(field, Bits.of(value));
  }

  static Action load(Field field, Bits value) {
    return Flow.ACTIONS.shared(new Load(field, 0, field.width(), value));
  }

  static Action load(Field field, int offset, int width, long value) {
    return Flow.ACTIONS.shared(new Load(field, offset, width, Bits.of(value)));
  }

  /** Sets a register that is only a part of its field. */
  static Action load(Register register, long value) {
    return load(register.field(), register.offset(), register.width(), value);
  }

  static Action set(Flag flag) {
    return write(flag, Bits.of(1));
  }

  private static Action write(Flag flag, Bits value) {
    var shared = Optional.of(flag).filter(Flag::isShared);
    return Flow.ACTIONS.shared(new Load(flag.field(), flag.number(), 1, value, shared));
  }

  static Action set(Mark mark) {
    return load(Field.MARKS, mark.position(), 1, 1);
  }

  /** Copies a whole field to another of equal width. */
  static Action move(Field from, Field to) {
    return Flow.ACTIONS.shared(new Move(from, 0, to, 0, from.width()));
  }

  /** Sets a field of up to 128 bits. */
  static List<Action> loadWide(Field field, Bits value) {
    return field.width() <= Long.SIZE
        ? List.of(load(field, value))
        : List.of(
            new Load(field, 0, Long.SIZE, Bits.of(value.low())),
            new Load(field, Long.SIZE, field.width() - Long.SIZE, Bits.of(value.high())));
  }

  /**
   * Lets a packet leave by the port that it came by. The ingress port becomes OFPP_NONE. With any
   * other value Open vSwitch would lose packets of the controller at the next connection tracking,
   * because it looks for the port that they came by.
   */
  static Action mayReturn() {
    return load(Field.IN_PORT_REGISTER, Field.IN_PORT_REGISTER.all());
  }

  /** Clears a flag. */
  static Action clear(Flag flag) {
    return write(flag, Bits.ZERO);
  }

  static Action clear(Mark mark) {
    return load(Field.MARKS, mark.position(), 1, 0);
  }

  static Action clearMarks() {
    return load(Register.of(Field.MARKS), 0);
  }

  static Action output(int port) {
    return new Output(port);
  }

  static Action resubmit(Table table) {
    return Flow.ACTIONS.shared(new Resubmit(table));
  }

  static Action resubmit(Stage stage) {
    return resubmit(Table.first(stage));
  }

  /** Follows each {@link Police}, before any action that may be nested in the datapath. */
  static Action afterMeter() {
    return resubmit(Table.METERED);
  }

  static Action decTtl() {
    return new DecTtl();
  }

  static Action punt(io.heddle.framework.flow.Punt reason) {
    return new Punt(reason);
  }

  static Action punt(io.heddle.framework.flow.Punt reason, int share) {
    return new Punt(reason, share);
  }

  static Action clone(Action... actions) {
    return Flow.ACTIONS.shared(new Clone(List.of(actions)));
  }
}
