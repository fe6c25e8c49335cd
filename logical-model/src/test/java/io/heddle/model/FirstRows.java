package io.heddle.model;

import io.heddle.model.apply.StateMachine;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Operation;

/** The rows with which tests begin: only the format version, at revision 1, as in a new store. */
public final class FirstRows {
  public static final Snapshot NEW_STORE = ofFormat(FormatVersion.VERSION);

  private FirstRows() {}

  /** The first rows of an earlier release, for tests of its log entries. */
  public static Snapshot ofFormat(int version) {
    return StateMachine.apply(Snapshot.empty(), Edit.observation(format(version))).snapshot();
  }

  /** The operation that gives a store another format version. */
  public static Operation format(int version) {
    return Edit.put(FormatVersion.ROW, ClusterVersion.newBuilder().setVersion(version).build());
  }
}
