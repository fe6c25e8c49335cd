package io.heddle.feature.delegation;

import io.heddle.feature.dhcp.Message6;
import io.heddle.feature.dhcp.Message6.Option;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A prefix in an option IA_PD (RFC 8415 sections 21.21 and 21.22). Times are in seconds from the
 * server's answer.
 *
 * @param renew when the client asks the same server to extend it
 * @param rebind when the client asks all servers
 * @param valid when it expires
 */
record Grant(Prefix prefix, long renew, long rebind, long valid) {
  private static final int ADDRESS = 16;
  private static final int ASSOCIATION = 3 * Integer.BYTES;
  private static final int PREFIX = 2 * Integer.BYTES + 1 + ADDRESS;

  /** The option by which a client asks for a prefix, or for this one. */
  static Option asking(int association, Optional<Prefix> prefix) {
    var head = ByteBuffer.allocate(ASSOCIATION).putInt(association).array();
    var wanted =
        prefix.map(
            some ->
                ByteBuffer.allocate(PREFIX)
                    .putLong(0)
                    .put((byte) some.length())
                    .put(some.network().bytes())
                    .array());
    var inner = wanted.map(data -> new Option(Message6.PREFIX, data).bytes()).orElse(new byte[0]);
    return Option.of(Message6.PREFIXES, head, inner);
  }

  /**
   * The usable prefix in a server's message; empty if it refuses or is malformed. Of several, the
   * one that is preferred longest replaces the others.
   */
  static Optional<Grant> in(Message6 message, int association) {
    return message.options().stream()
        .filter(option -> option.code() == Message6.PREFIXES && option.data().length >= ASSOCIATION)
        .map(option -> ByteBuffer.wrap(option.data()))
        .filter(data -> data.getInt(0) == association && succeeds(message.options()))
        .findFirst()
        .flatMap(Grant::read);
  }

  private static Optional<Grant> read(ByteBuffer association) {
    long renew = seconds(association, Integer.BYTES);
    long rebind = seconds(association, 2 * Integer.BYTES);
    return Message6.options(association.position(ASSOCIATION))
        .filter(options -> succeeds(options) && (rebind == 0 || renew <= rebind))
        .orElse(List.of())
        .stream()
        .filter(option -> option.code() == Message6.PREFIX && option.data().length >= PREFIX)
        .map(option -> ByteBuffer.wrap(option.data()))
        .filter(Grant::isUsable)
        .max(Comparator.comparingLong(data -> seconds(data, 0)))
        .map(data -> of(data, renew, rebind));
  }

  private static boolean isUsable(ByteBuffer prefix) {
    long valid = seconds(prefix, Integer.BYTES);
    return valid > 0
        && seconds(prefix, 0) <= valid
        && length(prefix) > 0
        && length(prefix) <= ADDRESS * Byte.SIZE;
  }

  /** With the times 0, the server leaves them to the client (section 14.2). */
  private static Grant of(ByteBuffer data, long renew, long rebind) {
    long valid = seconds(data, Integer.BYTES);
    long preferred = seconds(data, 0) == 0 ? valid : seconds(data, 0);
    var address = new byte[ADDRESS];
    data.get(PREFIX - ADDRESS, address);
    return new Grant(
        Prefix.containing(Address.ip(address), length(data)),
        Math.max(1, renew == 0 || renew >= valid ? preferred / 2 : renew),
        Math.max(1, rebind == 0 || rebind >= valid ? preferred * 4 / 5 : rebind),
        valid);
  }

  private static int length(ByteBuffer prefix) {
    return Byte.toUnsignedInt(prefix.get(2 * Integer.BYTES));
  }

  private static long seconds(ByteBuffer data, int at) {
    return Integer.toUnsignedLong(data.getInt(at));
  }

  private static boolean succeeds(List<Option> options) {
    return options.stream()
        .filter(option -> option.code() == Message6.STATUS)
        .allMatch(
            status -> status.data().length >= 2 && ByteBuffer.wrap(status.data()).getShort() == 0);
  }

  /** The prefix as in the column ipv6_prefix. */
  String text() {
    return prefix.address().toString() + "/" + prefix.length();
  }
}
