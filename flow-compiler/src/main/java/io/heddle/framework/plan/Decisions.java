package io.heddle.framework.plan;

import io.heddle.framework.flow.Flow;
import java.util.Map;
import java.util.Optional;

/** What the flows of one {@link Emission} decide. */
public sealed interface Decisions {
  Decisions NONE = new ByCookie(Map.of());

  /** What one of these flows decides. */
  Optional<Decision> of(Flow flow);

  /** All flows decide the same, as those of most rules do. This needs no memory for a flow. */
  record Common(Decision decision) implements Decisions {
    @Override
    public Optional<Decision> of(Flow flow) {
      return Optional.of(decision);
    }
  }

  /** Flows whose cookies are missing decide nothing that people ask about. */
  record ByCookie(Map<Long, Decision> decisions) implements Decisions {
    @Override
    public Optional<Decision> of(Flow flow) {
      return Optional.ofNullable(decisions.get(flow.cookie()));
    }
  }
}
