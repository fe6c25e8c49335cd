package io.heddle.framework.pipeline;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.model.schema.Strictness;
import io.heddle.v1.ClusterVersion;

/** The cluster's {@link Strictness}. All members find the same, also during an upgrade. */
public record StrictFilters() implements Query<Boolean> {
  public static boolean in(Reads network) {
    return network.ask(new StrictFilters());
  }

  @Override
  public Boolean answer(Reads network) {
    var option = network.related(GlobalOptions.OPTIONS, Strictness.OPTION).stream().findFirst();
    return network.values(ClusterVersion.class).anyMatch(row -> Strictness.of(row, option));
  }
}
