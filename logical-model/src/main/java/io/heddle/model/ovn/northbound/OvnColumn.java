package io.heddle.model.ovn.northbound;

import com.google.protobuf.Message;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.ColumnSchema;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.state.Snapshot;
import java.util.List;
import java.util.Map;

/** A column of OVN_Northbound, and where Heddle stores its value. */
public sealed interface OvnColumn {
  ColumnSchema schema();

  /**
   * A column stored in a field of the row itself.
   *
   * @param keyed further fields that are entries of this column, which is a map then, by their keys
   */
  record Own(Column column, Map<Atom, Column> keyed, ColumnSchema schema) implements OvnColumn {
    /**
     * Returns whether OVN requires at least one element in the schema of the cluster's format
     * version.
     */
    boolean needed(Snapshot snapshot) {
      return column.ovnMin(snapshot.rules()) > 0;
    }

    /** Returns whether OVN requires at least one element, or did so in an older schema. */
    boolean everNeeded() {
      return column.ovnMin(ReplayRules.NONE) > 0 || column.ovnMin(ReplayRules.OVN_23_03) > 0;
    }

    /** Returns whether the column is equal in both rows. */
    boolean same(Message one, Message other) {
      return column.same(one, other) && keyed.values().stream().allMatch(c -> c.same(one, other));
    }
  }

  /**
   * A set column that is stored in other rows: all rows of a kind that refer to this one.
   *
   * @param owners the fields that may contain the reference; a singular one comes first, followed
   *     by a repeated one for further references
   */
  record Children(Kind kind, List<Column> owners, ColumnSchema schema) implements OvnColumn {}
}
