package io.heddle.framework.pipeline;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.v1.ClusterVersion;

/** Whether all members support a format version. */
public record HasVersion(int version) implements Query<Boolean> {
  @Override
  public Boolean answer(Reads network) {
    return network.values(ClusterVersion.class).anyMatch(row -> row.getVersion() >= version);
  }
}
