package io.heddle.northbound.migration.follower;

import io.heddle.model.state.Snapshot;
import io.heddle.northbound.ovsdb.client.Replica;
import io.heddle.v1.MacBinding;
import java.util.List;

/** What a follower keeps from one connection to the next. Without it, OVN's values count. */
record FollowerMemory(
    Replica.Indexes indexes, TwoWay<String> virtualParents, TwoWay<List<String>> macBindings) {
  /** Takes Heddle's MAC bindings for copies, so that those end which OVN has deleted meanwhile. */
  static FollowerMemory of(Snapshot snapshot) {
    var macBindings = new TwoWay<List<String>>();
    for (var row : snapshot.rows(MacBinding.class).values()) {
      macBindings.agree(MacBindings.key(row), row.as(MacBinding.class).getMac());
    }
    return new FollowerMemory(new Replica.Indexes(), new TwoWay<>(), macBindings);
  }
}
