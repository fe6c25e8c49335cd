package io.heddle.northbound.bgp;

import io.heddle.northbound.bgp.wire.Message.Notification;
import java.util.Set;

/**
 * The reason why a connection with a peer has ended.
 *
 * @param advice the remedy; empty if the reason does not show one
 * @param notified whether a notification has ended it, which rules out a graceful restart
 * @param telling whether it names a cause, unlike a mere refusal, which often follows from one
 */
record SessionFault(String text, String advice, boolean notified, boolean telling) {
  static final String CLOSED = "the peer closed the connection";
  static final String REFUSED = "the peer refused the connection";
  static final String UNREACHABLE = "the peer's address is unreachable";
  static final String UNANSWERED = "the peer does not answer";

  private static final String NETWORK = "check the network between member and peer";
  private static final String UNKNOWN_MEMBER =
      "check that the peer accepts the member's address, and that the session is enabled there";

  static final SessionFault NONE = new SessionFault("", "", false, false);
  static final SessionFault SILENCE =
      new SessionFault("the peer has stopped answering", NETWORK, false, false);

  /** A connection that has ended or failed without a notification. */
  static SessionFault ofSocket(String why) {
    var advice =
        switch (why) {
          case CLOSED -> UNKNOWN_MEMBER;
          case REFUSED -> "check that BGP runs at the peer, and on this port";
          case UNREACHABLE ->
              "check the address, that the peer's machine runs, and the network between member and peer";
          // Segments with a wrong signature or TTL are dropped silently.
          case UNANSWERED ->
              NETWORK + ", and that the password and TTL security are the same on both sides";
          default -> "";
        };
    return new SessionFault(why, advice, false, false);
  }

  /** A notification of the peer. */
  static SessionFault reported(Notification notification) {
    var advice =
        switch (notification.numbers()) {
          case "2/2" -> "set local_as to the AS number that the peer expects";
          case "2/3" -> "give the peer a BGP identifier that is no member's address";
          case "2/6" -> "raise hold_time";
          case "2/7" -> "enable the row's families at the peer";
          case "2/11" -> "turn off the strict mode of roles at the peer";
          case "4/0" -> NETWORK + ", and the member's load";
          case "6/1" ->
              "raise the peer's limit and clear the session there, or announce fewer routes with announce_filter";
          case "6/2" -> "enable the session at the peer";
          case "6/3", "6/5" -> UNKNOWN_MEMBER;
          case "6/10" -> "turn off BFD for this session at the peer, because members have none";
          default -> "look into the peer's log";
        };
    boolean refusal = Set.of("6/5", "6/7").contains(notification.numbers());
    return new SessionFault("the peer reported: " + notification, advice, true, !refusal);
  }

  /** A notification of this member. */
  static SessionFault found(Notification notification, String why) {
    var advice =
        switch (notification.numbers()) {
          case "2/2" -> "correct peer_as or the address";
          case "2/3" -> "give the peer another BGP identifier";
          case "2/6" -> "raise the hold time at the peer";
          case "2/7" -> "enable them at the peer, or change families";
          case "4/0" -> NETWORK;
          default -> "check the peer's software";
        };
    return new SessionFault(why, advice, true, true);
  }
}
