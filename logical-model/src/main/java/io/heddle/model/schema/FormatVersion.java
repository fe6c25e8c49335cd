package io.heddle.model.schema;

import io.heddle.model.replay.ReplayRules;
import io.heddle.runtime.Sha256;
import io.heddle.v1.EffectProto;
import io.heddle.v1.SnapshotProto;
import io.heddle.v1.TransactionProto;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;

/**
 * The format version that a build of Heddle supports. It allows rolling upgrades: members of two
 * releases can run one cluster, because the newer ones use nothing that the older ones lack. A
 * change of log entries, of the results of {@code StateMachine} or of snapshots takes effect only
 * when {@link #of} returns {@link #VERSION}. The package {@code model.replay} has the rules of
 * earlier versions.
 *
 * @param version the newest format version that the build supports
 * @param schema a fingerprint of its rows and messages; all builds of one version have the same
 */
public record FormatVersion(int version, String schema) {
  /** The format version of this build. */
  public static final int VERSION = 11;

  /** The UUID of the {@link io.heddle.v1.ClusterVersion} row in a new store. */
  public static final UUID ROW =
      UUID.nameUUIDFromBytes("ClusterVersion".getBytes(StandardCharsets.UTF_8));

  /**
   * The version of the last release. Older members are refused, and an older store is raised before
   * anything reads it.
   */
  public static final int OLDEST = 10;

  public static final FormatVersion OWN = new FormatVersion(VERSION, fingerprint());

  /** Returns the format version of the cluster, which all members support. */
  public static int of(AllRows snapshot) {
    return snapshot.formatVersion();
  }

  /** Returns the rules by which the log entries of a format version are executed. */
  public static ReplayRules rules(int formatVersion) {
    return formatVersion >= VERSION ? ReplayRules.NONE : ReplayRules.of(formatVersion);
  }

  /** Returns the reason why this build cannot join a cluster of that version, if there is one. */
  public Optional<String> refuses(int cluster) {
    return cluster > version
        ? Optional.of(
            "its format version is %d, but this Heddle supports only versions up to %d: install a newer release"
                .formatted(cluster, version))
        : Optional.empty();
  }

  /** Returns the reason why members with these builds cannot be in one cluster, if there is one. */
  public Optional<String> refuses(FormatVersion other) {
    return other.version == version && !other.schema.equals(schema)
        ? Optional.of(
            "its schema differs although both have format version %d: at least one of the two builds is not a release"
                .formatted(version))
        : Optional.empty();
  }

  /** Hashes the descriptors, which contain no comments. */
  private static String fingerprint() {
    var digest = Sha256.create();
    Schema.rows().kinds().stream()
        .map(kind -> kind.descriptor().getFile())
        .distinct()
        .sorted(Comparator.comparing(file -> file.getFullName()))
        .forEach(file -> digest.update(file.toProto().toByteArray()));
    digest.update(TransactionProto.getDescriptor().toProto().toByteArray());
    digest.update(SnapshotProto.getDescriptor().toProto().toByteArray());
    digest.update(EffectProto.getDescriptor().toProto().toByteArray());
    return HexFormat.of().formatHex(digest.digest(), 0, Long.BYTES);
  }
}
