package io.heddle.northbound.access;

import com.google.protobuf.Timestamp;
import io.heddle.v1.Origin;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An API endpoint. It identifies its clients and records them as the origin of what they commit.
 * Refused requests are logged, up to {@link #LOGGED_REFUSALS} times in {@link #REFUSALS_SECONDS}
 * seconds.
 */
public final class Endpoint {
  /** Maximum length of a name in the audit log, in characters. */
  public static final int NAME_LENGTH = 128;

  static final int LOGGED_REFUSALS = 10;
  static final int REFUSALS_SECONDS = 10;

  private static final Logger LOG = LoggerFactory.getLogger(Endpoint.class);

  private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

  private final String name;
  private final String member;
  private final AccessControl access;
  private final InstantSource clock;
  private Instant since = Instant.EPOCH;
  private long refused;

  /**
   * @param name the endpoint's name in the audit log
   * @param member the member that has this endpoint
   */
  public Endpoint(String name, String member, AccessControl access) {
    this(name, member, access, InstantSource.system());
  }

  Endpoint(String name, String member, AccessControl access, InstantSource clock) {
    this.name = name;
    this.member = member;
    this.access = access;
    this.clock = clock;
  }

  /** A client that connects with these credentials. */
  public EndpointClient client(Credentials credentials) {
    return new EndpointClient(this, credentials);
  }

  AccessControl access() {
    return access;
  }

  /** The origin of what the client commits now. */
  Origin origin(ClientIdentity identity, Credentials credentials) {
    var now = clock.instant();
    return Origin.newBuilder()
        .setTime(Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()))
        .setProof(identity.proof())
        .setWho(shorten(identity.name()))
        .setDoor(name)
        .setAddress(credentials.address())
        .setMember(member)
        .build();
  }

  /**
   * Shortens text from a client and replaces its control characters, so that it can neither fill
   * the log nor forge lines.
   */
  static String shorten(String text) {
    var line = text.length() <= NAME_LENGTH ? text : text.substring(0, NAME_LENGTH);
    return CONTROL.matcher(line).replaceAll("?");
  }

  /** Logs a refusal, and how many earlier ones were not logged. */
  void refused(Optional<ClientIdentity> identity, Credentials credentials, String why) {
    long unlogged;
    synchronized (this) {
      var now = clock.instant();
      if (!now.isBefore(since.plusSeconds(REFUSALS_SECONDS))) {
        unlogged = Math.max(0, refused - LOGGED_REFUSALS);
        since = now;
        refused = 0;
      } else {
        unlogged = 0;
      }
      if (++refused > LOGGED_REFUSALS) {
        return;
      }
    }
    if (unlogged > 0) {
      LOG.warn("{} more requests were refused at the endpoint {} before", unlogged, name);
    }
    LOG.warn(
        "Refused a request at the endpoint {}: {} from {}: {}",
        name,
        identity.map(ClientIdentity::toString).orElse("an unknown token"),
        credentials.address(),
        why);
  }
}
