package io.heddle.framework.flow;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Bits of {@link Field#CT_STATE} (ovs-fields(7), "Connection Tracking Fields"). */
public enum ConnectionState {
  /** No reply was seen yet. */
  NEW(0x01, "new"),
  ESTABLISHED(0x02, "est"),
  /** An ICMP error about a connection, or a connection that an existing one announced. */
  RELATED(0x04, "rel"),
  /** The packet travels against the direction of the connection's first packet. */
  REPLY(0x08, "rpl"),
  /** The packet belongs to no connection and cannot begin one. */
  INVALID(0x10, "inv"),
  /** The packet was tracked; the other bits are valid only then. */
  TRACKED(0x20, "trk"),
  /** The source address or port was translated. */
  SOURCE_TRANSLATED(0x40, "snat"),
  DESTINATION_TRANSLATED(0x80, "dnat");

  /** States of which a reply has at least one. */
  private static final Set<ConnectionState> OF_REPLIES = Set.of(NEW, ESTABLISHED, RELATED, INVALID);

  private final int bit;
  private final String text;

  ConnectionState(int bit, String text) {
    this.bit = bit;
    this.text = text;
  }

  /**
   * Parses states in the notation that users write, for example {@code est,rpl} or {@code +new}. A
   * reply without another state belongs to an established connection.
   *
   * @throws IllegalArgumentException if a word is not a state; the message contains the word
   */
  public static Set<ConnectionState> parse(String text) {
    var states = EnumSet.noneOf(ConnectionState.class);
    for (var word : text.toLowerCase(Locale.ROOT).split("[,+|\\s]+", -1)) {
      if (!word.isEmpty()) {
        states.add(named(word));
      }
    }
    if (states.contains(REPLY) && states.stream().noneMatch(OF_REPLIES::contains)) {
      states.add(ESTABLISHED);
    }
    return states;
  }

  private static ConnectionState named(String word) {
    return Arrays.stream(values())
        .filter(state -> state.text.equals(word))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "\""
                        + word
                        + "\" is not a connection state; the states are "
                        + List.of(values())));
  }

  public int bit() {
    return bit;
  }

  /** Name of the state in ovs-ofctl(8). */
  @Override
  public String toString() {
    return text;
  }
}
