package io.heddle.feature.delegation;

import io.heddle.feature.dhcp.Message6;
import io.heddle.feature.dhcp.Message6.Option;
import io.heddle.framework.flow.Bits;
import io.heddle.model.net.Prefix;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Optional;

/**
 * The DHCPv6 client for the prefix of one router port (RFC 8415 section 18.2). It sends nothing
 * itself, and knows only the time that it is given, in milliseconds. Not thread-safe.
 *
 * <p>Its identity follows from the port, and it asks for the prefix that the port has. So after a
 * restart or a failover the server grants the same prefix again.
 */
final class Lease {
  private static final long FIRST_WAIT = 1_000;

  /** Far below the RFC's hour, so that a server that was down is found soon, as with OVN. */
  private static final long LONGEST_WAIT = 8_000;

  private static final int REQUESTS = 4;

  /** The time without a prefix after which operators should know. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** A DUID that consists of an Ethernet address (section 11.4). */
  private static final int DUID_OF_MAC = 0x0003_0001;

  private static final int BOUND = 0;
  private static final SecureRandom TRANSACTIONS = new SecureRandom();

  private final byte[] client;
  private final int association;
  private final byte[] transaction = new byte[3];

  /** The type of the message that waits for an answer, or {@link #BOUND}. */
  private int type;

  private long began;
  private long due;
  private int sent;
  private byte[] server = new byte[0];
  private Optional<Prefix> wanted;
  private Optional<Grant> grant = Optional.empty();

  /** When the prefix was granted or, without one, since when the client has none. */
  private long since;

  Lease(long mac, int association, Optional<Prefix> former, long now) {
    this.client = ByteBuffer.allocate(10).putInt(DUID_OF_MAC).put(Bits.of(mac).bytes(6)).array();
    this.association = association;
    this.wanted = former;
    this.since = now;
    begin(Message6.SOLICIT, now);
  }

  /** The prefix, while it is valid. */
  Optional<Grant> grant() {
    return grant;
  }

  boolean isOverdue(long now) {
    return grant.isEmpty() && now - since >= PATIENCE.toMillis();
  }

  /** Returns the message to send now, if one is due. */
  Optional<Message6> tick(long now) {
    if (grant.isPresent()) {
      age(grant.get(), Duration.ofMillis(now - since).toSeconds(), now);
    }
    if (type == BOUND || now < due) {
      return Optional.empty();
    }
    if (type == Message6.REQUEST && sent == REQUESTS) {
      begin(Message6.SOLICIT, now);
    }
    due = now + Math.min(LONGEST_WAIT, FIRST_WAIT << Math.min(sent++, Byte.SIZE));
    return Optional.of(message(now));
  }

  private void age(Grant held, long seconds, long now) {
    if (seconds >= held.valid()) {
      grant = Optional.empty();
      since = now;
      begin(Message6.SOLICIT, now);
    } else if (seconds >= held.rebind() && (type == BOUND || type == Message6.RENEW)) {
      begin(Message6.REBIND, now);
    } else if (seconds >= held.renew() && type == BOUND) {
      begin(Message6.RENEW, now);
    }
  }

  /** Handles a server's message, which may be for another client. */
  void heard(Message6 message, long now) {
    var from = message.option(Message6.SERVER_ID);
    if (type == BOUND
        || message.type() != (type == Message6.SOLICIT ? Message6.ADVERTISE : Message6.REPLY)
        || !Arrays.equals(message.transaction(), transaction)
        || message.option(Message6.CLIENT_ID).filter(id -> Arrays.equals(id, client)).isEmpty()
        || from.isEmpty()) {
      return;
    }
    var offered = Grant.in(message, association);
    if (offered.isEmpty()) {
      refused(now);
      return;
    }
    server = from.get();
    wanted = offered.map(Grant::prefix);
    if (type == Message6.SOLICIT) {
      begin(Message6.REQUEST, now);
    } else {
      type = BOUND;
      grant = offered;
      since = now;
    }
  }

  /** Looks for servers again, after a pause, so that a refusal causes no flood of messages. */
  private void refused(long now) {
    if (type != Message6.SOLICIT) {
      begin(Message6.SOLICIT, now + FIRST_WAIT);
    }
  }

  private void begin(int exchange, long at) {
    type = exchange;
    began = at;
    due = at;
    sent = 0;
    TRANSACTIONS.nextBytes(transaction);
  }

  private Message6 message(long now) {
    var options = new ArrayList<Option>();
    options.add(new Option(Message6.CLIENT_ID, client));
    if (type == Message6.REQUEST || type == Message6.RENEW) {
      options.add(new Option(Message6.SERVER_ID, server));
    }
    long hundredths = Math.min(0xffff, (now - began) / 10);
    options.add(new Option(Message6.ELAPSED_TIME, Bits.of(hundredths).bytes(Short.BYTES)));
    options.add(Grant.asking(association, wanted));
    return new Message6(type, transaction.clone(), options);
  }
}
