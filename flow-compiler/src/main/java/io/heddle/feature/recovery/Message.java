package io.heddle.feature.recovery;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;

import com.google.common.hash.Hashing;
import io.heddle.engine.Reads;
import io.heddle.feature.l3.RouterEntrance;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.topology.Routing.RouterPort;
import java.util.ArrayList;
import java.util.List;

/**
 * A packet that chassis pass to each other to find its connection. It stays in the datapath of its
 * router, where no VM can send a frame. So its MAC addresses are free, and all tunnels carry them.
 *
 * <p>The destination has the {@link Kind}, the {@link State}, the key of the router's port and that
 * of the gateway that asks. The source has a hash of the service or external address.
 */
final class Message {
  /** The purpose of a message. The first three are questions to other gateways. */
  enum Kind {
    /** A reply from outside. */
    INBOUND(0),
    /** A reply from inside. */
    OUTBOUND(1),
    /** A client's segment for a service. */
    SERVICE(2),
    /** Such a segment for the host of a back end, with the back end's address. */
    BACKEND_SEARCH(4),
    /** A reply to a translated source, for the hosts of all VMs. */
    SOURCE_SEARCH(5),
    /** A VM's packet as it has reached the gateway, for the VM's host. */
    ORIGINAL(6),
    /** The same packet with the source port that it has left with. */
    TRANSLATED(7);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    /** Changes the kind of a message. */
    Action write() {
      return load(Field.ETH_DST, KIND, KIND_BITS, number);
    }

    /** Matches the messages of this kind in a state. */
    Match in(State state) {
      return bits(state.messages(), KIND, KIND_BITS, number);
    }
  }

  /** How far a message has come. */
  enum State {
    /** It is on the gateway that made it. */
    NEW,
    SENT,
    /** It returns from a chassis that knows its connection. */
    ANSWERED,
    /** It returns because no other gateway does. */
    UNANSWERED;

    Action write() {
      return load(Field.ETH_DST, STATE, STATE_BITS, ordinal());
    }

    Match messages() {
      return bits(Match.ALL, STATE, STATE_BITS, ordinal());
    }

    /** Matches only questions to other gateways. */
    Match questions() {
      return bits(messages(), KIND + KIND_BITS - 1, 1, 0);
    }
  }

  /** A locally administered address. */
  private static final long PREFIX = 0x0a00_0000_0000L;

  // Positions and widths in the destination.
  private static final int KEY_BITS = 16;
  private static final int PORT = KEY_BITS;
  private static final int KIND = PORT + KEY_BITS;
  private static final int KIND_BITS = 3;
  private static final int STATE = KIND + KIND_BITS;
  private static final int STATE_BITS = 2;
  private static final int REST = STATE + STATE_BITS;

  /**
   * Matches the packets that may become a question. It would lose its marks, so a packet that needs
   * a witness may not.
   */
  static final Match POSSIBLE = Match.ALL.and(Mark.ASKED, false).and(Mark.IF_KNOWN, false);

  /** Matches both kinds of searches. */
  static final Match SEARCHES = bits(Match.ALL, KIND + 1, 2, 2);

  /** Matches the kinds {@link Kind#ORIGINAL} and {@link Kind#TRANSLATED}. */
  static final Match NOTICES = bits(Match.ALL, KIND + 1, 2, 3);

  /** Changes {@link State#SENT} to {@link State#UNANSWERED}. */
  static final Action GIVE_UP = load(Field.ETH_DST, STATE + 1, 1, 1);

  /** Addresses a message to the gateway that has asked, for the transmission stage. */
  static final List<Action> ANSWER =
      List.of(
          ctClear(),
          State.ANSWERED.write(),
          load(Field.CHASSIS, 0),
          new Action.Move(Field.ETH_DST, 0, Field.CHASSIS, 0, KEY_BITS));

  /** Hands a message to the flows of this chassis. */
  static final List<Action> RECEIVE =
      List.of(
          load(Field.INPORT, ReservedPorts.RECOVERY),
          Action.mayReturn(),
          resubmit(Stage.ROUTER_ADMISSION));

  private Message() {}

  private static Match bits(Match match, int offset, int width, long value) {
    return match.and(
        Field.ETH_DST, Bits.of(value).shiftLeft(offset), Bits.ones(width).shiftLeft(offset));
  }

  /** Turns a packet into a message, and hands it to the flows of this chassis. */
  static List<Action> of(Kind kind, RouterPort port, long subject) {
    var actions = new ArrayList<Action>();
    actions.add(ctClear());
    actions.add(Action.clearMarks());
    actions.add(load(Field.DATAPATH, port.datapath()));
    actions.add(load(Field.ETH_SRC, PREFIX | subject));
    actions.add(
        load(Field.ETH_DST, PREFIX | (long) kind.number << KIND | (long) port.key() << PORT));
    actions.addAll(RECEIVE);
    return actions;
  }

  /** Matches the messages about the connections at a router's port. */
  static Match at(RouterPort port) {
    var here = bits(Match.of(Field.DATAPATH, port.datapath()), PORT, KEY_BITS, port.key());
    return bits(here, REST, Field.ETH_DST.width() - REST, PREFIX >>> REST);
  }

  /** Matches the messages about a service or external address. */
  static Match about(long subject) {
    return Match.of(Field.ETH_SRC, PREFIX | subject);
  }

  /** Returns a subject of up to 40 bits. */
  static long subject(String text, int width) {
    return Hashing.farmHashFingerprint64().hashUnencodedChars(text).asLong() >>> -width;
  }

  /** Copies the lowest bits of the subject to a field. */
  static Action copySubject(Field to, int offset, int width) {
    return new Action.Move(Field.ETH_SRC, 0, to, offset, width);
  }

  /** Matches the messages of the gateway with this key. */
  static Match from(int gateway) {
    return bits(Match.ALL, 0, KEY_BITS, gateway);
  }

  static Action sender(int gateway) {
    return load(Field.ETH_DST, 0, KEY_BITS, gateway);
  }

  /** Turns a message into a packet that has entered the router by its port. */
  static List<Action> end(RouterPort port, Reads network) {
    var actions = new ArrayList<>(RouterEntrance.registers(port, network));
    actions.add(load(Field.ETH_DST, port.mac()));
    actions.add(clear(Flag.BALANCED));
    actions.add(clear(Flag.KEEPS_SOURCE));
    actions.add(set(Mark.ASKED));
    return actions;
  }
}
