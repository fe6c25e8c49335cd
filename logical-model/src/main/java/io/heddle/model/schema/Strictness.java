package io.heddle.model.schema;

import io.heddle.v1.ClusterVersion;
import io.heddle.v1.NbGlobal;
import java.util.Optional;

/**
 * Whether a cluster drops what OVN drops ({@link FormatVersion#STRICT_FILTERS}). An upgraded
 * cluster keeps its former results until its operator sets the option.
 */
public final class Strictness {
  /** The option of {@link NbGlobal}. */
  public static final String OPTION = "strict_filters";

  private Strictness() {}

  public static boolean of(AllRows snapshot) {
    var option =
        snapshot.rows(NbGlobal.class).values().stream()
            .findFirst()
            .map(row -> row.as(NbGlobal.class).getOptionsMap().get(OPTION));
    return snapshot.rows(ClusterVersion.class).values().stream()
        .anyMatch(row -> of(row.as(ClusterVersion.class), option));
  }

  public static boolean of(ClusterVersion cluster, Optional<String> option) {
    return cluster.getVersion() >= FormatVersion.STRICT_FILTERS
        && option
            .filter(value -> value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false"))
            .map(Boolean::parseBoolean)
            .orElse(!cluster.getLenient());
  }
}
