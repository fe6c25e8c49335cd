package io.heddle.model.store;

import io.heddle.v1.AuditRecord;
import io.heddle.v1.KindChanges;
import io.heddle.v1.Origin;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A filter for audit records, and their formatting.
 *
 * @param after exclusive lower bound of the revision
 * @param before exclusive upper bound of the revision; {@link Long#MAX_VALUE} for all
 * @param since inclusive lower bound of the time
 * @param until exclusive upper bound of the time
 * @param who selects commits by the name of a certificate, token or user
 * @param limit maximum number of records; the newest are returned
 */
public record AuditQuery(
    long after,
    long before,
    Optional<Instant> since,
    Optional<Instant> until,
    Optional<String> who,
    int limit) {
  private static final Pattern AGO = Pattern.compile("(\\d{1,6})([smhd])");

  /** Returns the matching records, the newest first. */
  public List<AuditRecord> of(AuditLog log) {
    return log.newestFirst(after, before)
        .filter(record -> matches(record.getOrigin()))
        .limit(limit)
        .toList();
  }

  private boolean matches(Origin origin) {
    var time = time(origin);
    return who.stream().allMatch(origin.getWho()::equals)
        && since.stream().noneMatch(time::isBefore)
        && until.stream().allMatch(time::isBefore);
  }

  private static Instant time(Origin origin) {
    return Instant.ofEpochSecond(origin.getTime().getSeconds(), origin.getTime().getNanos());
  }

  /**
   * Parses a point in time: "2026-11-21T20:00:00Z" (RFC 3339), or relative to now: "90s", "15m",
   * "2h" or "7d" ago.
   *
   * @throws IllegalArgumentException if the text has neither form
   */
  public static Instant moment(String text, Instant now) {
    var ago = AGO.matcher(text);
    if (ago.matches()) {
      long count = Long.parseLong(ago.group(1));
      return now.minus(
          switch (ago.group(2)) {
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
          });
    }
    try {
      return Instant.parse(text);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "\""
              + text
              + "\" is neither a time such as 2026-11-21T20:00:00Z nor an age such as 90s, 15m, 2h or 7d",
          e);
    }
  }

  /**
   * Formats a record as columns: revision, time, client identity, endpoint, address, member and
   * changes.
   */
  public static List<String> words(AuditRecord record) {
    var origin = record.getOrigin();
    return List.of(
        Long.toUnsignedString(record.getRevision()),
        origin.hasTime() ? time(origin).truncatedTo(ChronoUnit.MILLIS).toString() : "",
        who(origin),
        origin.getDoor(),
        origin.getAddress(),
        origin.getMember(),
        record.getAccess().isEmpty()
            ? record.getChangesList().stream()
                .map(AuditQuery::words)
                .collect(Collectors.joining(", "))
            : record.getAccess());
  }

  /** Formats the identity of a client; empty if it was not authenticated. */
  public static String who(Origin origin) {
    return switch (origin.getProof()) {
      case CERTIFICATE -> "certificate " + origin.getWho();
      case TOKEN -> "token " + origin.getWho();
      case CONSOLE -> "console " + origin.getWho();
      case USER -> "user " + origin.getWho();
      default -> "";
    };
  }

  private static String words(KindChanges changes) {
    var text = new StringBuilder(changes.getKind());
    append(text, " +", changes.getAdded());
    append(text, " ~", changes.getChanged());
    append(text, " -", changes.getRemoved());
    return text.toString();
  }

  private static void append(StringBuilder text, String sign, int count) {
    if (count > 0) {
      text.append(sign).append(count);
    }
  }
}
