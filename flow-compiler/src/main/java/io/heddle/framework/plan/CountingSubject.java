package io.heddle.framework.plan;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.model.counter.Counted;
import java.util.List;

/** The subject of a {@link Unit} with flows that only count traffic. */
public interface CountingSubject {
  /** The packets of these flows count for these rows. */
  List<Counted> rows();

  /** Whether such a flow counts the packets that a router sends. */
  static boolean countsSent(Flow flow) {
    return flow.match().get(Field.ETH_SRC).isPresent();
  }
}
