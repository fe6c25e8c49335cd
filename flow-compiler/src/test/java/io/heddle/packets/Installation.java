package io.heddle.packets;

import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Edit;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.function.Predicate;

/**
 * The settings of a cluster that follow from its history. Tests use {@link #NEW}, unless another
 * one is their subject.
 *
 * @param lenient whether strict filters are off by default, although the format version has them
 * @param sharedPorts selects by name the hosts that have one tunnel port for all other hosts
 */
public record Installation(int formatVersion, boolean lenient, Predicate<String> sharedPorts) {
  /** The newest format version, strict filters and shared tunnel ports. */
  public static final Installation NEW =
      new Installation(FormatVersion.VERSION, /* lenient= */ false, host -> true);

  /** A cluster from before strict filters and shared ports, upgraded to the newest format. */
  public static final Installation UPGRADED =
      new Installation(FormatVersion.VERSION, /* lenient= */ true, host -> false);

  /** Returns a cluster of this format version whose hosts have a tunnel port for each peer. */
  public static Installation ofFormat(int formatVersion) {
    return new Installation(formatVersion, /* lenient= */ false, host -> false);
  }

  /**
   * Returns the installation for a random test. Half of all seeds get a new one, and the others an
   * upgraded one or the last format without strict filters.
   */
  public static Installation forSeed(long seed) {
    return switch (Math.floorMod(seed, 4)) {
      case 1 -> UPGRADED;
      case 3 -> ofFormat(FormatVersion.STRICT_FILTERS - 1);
      default -> NEW;
    };
  }

  public Installation withSharedPorts(Predicate<String> hosts) {
    return new Installation(formatVersion, lenient, hosts);
  }

  /** Returns the first commit of the cluster. The oldest format has no row for its version. */
  public List<Operation> firstCommit() {
    var row = ClusterVersion.newBuilder().setVersion(formatVersion).setLenient(lenient).build();
    return formatVersion == FormatVersion.OLDEST ? List.of() : List.of(Edit.put(row));
  }
}
