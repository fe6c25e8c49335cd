package io.heddle.northbound.raft.settings;

import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.RestorePoints;
import io.heddle.tls.Tls;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Settings of one member of the store.
 *
 * @param data the folder that holds this member's log and snapshots
 * @param member this member's name, which is also stored in the data folder
 * @param address the address at which the other members reach this one; empty for a single member,
 *     which then opens no port. Without TLS the transport is neither encrypted nor authenticated,
 *     so only members may be able to reach it. Port 0 picks a free port.
 * @param listen the address on which this member listens, if it differs
 * @param tls TLS between members, each with a certificate for its name; empty for plain TCP
 * @param peers the other members by name; empty for a store with a single member
 * @param electionTimeout silence of the leader after which another one is elected
 * @param heartbeat interval between the leader's heartbeats
 * @param sessionTimeout how long a member's session lasts after its last use
 * @param commitTimeout how long a commit may take before it fails as unavailable
 * @param openTimeout how long opening may make no progress before it fails; it continues as long as
 *     log entries are applied
 * @param formatVersion the format versions that this member supports
 * @param segmentBytes size of one file of the log, which shrinks by whole files
 * @param staleAfter how long a member with data waits for a majority before it opens with the rows
 *     that it has; empty if it opens only with a majority
 * @param restorePoints saves the rows before steps that no rollback undoes, from the start on
 */
@RecordBuilder
public record StoreSettings(
    Path data,
    String member,
    Optional<InetSocketAddress> address,
    Optional<InetSocketAddress> listen,
    Optional<Tls> tls,
    Map<String, InetSocketAddress> peers,
    Duration electionTimeout,
    Duration heartbeat,
    Duration sessionTimeout,
    Duration commitTimeout,
    Duration openTimeout,
    FormatVersion formatVersion,
    int segmentBytes,
    LogSizes sizes,
    Optional<Duration> staleAfter,
    RestorePoints restorePoints)
    implements StoreSettingsBuilder.With {
  /** Name of the Raft group, and prefix of its file names. */
  public static final String GROUP = "heddle";

  /** Minimum of {@link #segmentBytes}: a file must hold the largest entry, with room to spare. */
  public static final int SMALLEST_SEGMENT_BYTES = 2 * RaftLimits.ENTRY_BYTES;

  /** A controller's {@link #staleAfter}. Members that start together elect a leader sooner. */
  public static final Duration STALE_AFTER = Duration.ofSeconds(5);

  public StoreSettings {
    peers = Map.copyOf(peers);
    checkName(member);
    if (peers.containsKey(member)) {
      throw new IllegalArgumentException("member " + member + " cannot be its own peer");
    }
    if (!peers.isEmpty() && address.isEmpty()) {
      throw new IllegalArgumentException("a member with peers needs an address");
    }
    if (segmentBytes < 2 * sizes.entry()) {
      throw new IllegalArgumentException(
          "segments of " + segmentBytes + " bytes; the minimum is " + 2 * sizes.entry());
    }
    if (heartbeat.multipliedBy(2).compareTo(electionTimeout) > 0) {
      throw new IllegalArgumentException("the election timeout must be at least two heartbeats");
    }
  }

  static void checkName(String member) {
    if (!member.matches("[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "a member's name is 1 to 64 letters, digits, '.', '_' or '-', not \"" + member + "\"");
    }
  }

  /** The defaults for a store with a single member, which needs no configuration. */
  public static StoreSettings alone(Path data) {
    return new StoreSettings(
        data,
        "heddle",
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Duration.ofSeconds(1),
        Duration.ofMillis(250),
        Duration.ofSeconds(30),
        Duration.ofSeconds(15),
        Duration.ofSeconds(30),
        FormatVersion.OWN,
        32 << 20,
        LogSizes.USUAL,
        Optional.empty(),
        RestorePoints.NONE);
  }

  /** These settings for one of several members. */
  public StoreSettings clustered(
      String name, InetSocketAddress own, Map<String, InetSocketAddress> others) {
    return clustered(name, own, own, others);
  }

  /** These settings for this member of the configured list. */
  public StoreSettings clustered(MemberList list) {
    var others = new TreeMap<>(list.members());
    var own = others.remove(list.self());
    return clustered(list.self(), own, list.listen(), others);
  }

  private StoreSettings clustered(
      String name,
      InetSocketAddress own,
      InetSocketAddress listening,
      Map<String, InetSocketAddress> others) {
    return with(
        settings ->
            settings
                .member(name)
                .address(Optional.of(own))
                .listen(Optional.of(listening))
                .peers(others));
  }

  /** The names of all configured members, including this one. */
  public SortedSet<String> members() {
    var all = new TreeSet<>(peers.keySet());
    all.add(member);
    return all;
  }
}
