package io.heddle.framework.plan;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import java.lang.ref.WeakReference;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.RandomAccess;

/**
 * Flows that differ only in the value of one field, as those for the members of an address set do.
 * The list keeps the values, which all places of a set share, and creates the flows while they are
 * needed. So a set costs little memory in each further switch, group and priority. Immutable.
 */
public final class SetFlows extends AbstractList<Flow> implements RandomAccess {
  /** One flow for each value, which is added to the match of the pattern. */
  record Run(Flow pattern, Field field, List<Match.Masked> values) {}

  private final List<Run> runs;
  private final FlowSum sum;

  /** The switches that get the flows at about the same time share them. */
  private volatile WeakReference<List<Flow>> created = new WeakReference<>(null);

  SetFlows(List<Run> runs) {
    this.runs = List.copyOf(runs);
    runs.forEach(run -> run.pattern().checkShared());
    this.sum = FlowSum.of(flows());
  }

  FlowSum sum() {
    return sum;
  }

  @Override
  public Flow get(int index) {
    return flows().get(index);
  }

  @Override
  public Iterator<Flow> iterator() {
    return flows().iterator();
  }

  @Override
  public int size() {
    return sum.flows();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SetFlows that
        ? sum.equals(that.sum) && (runs.equals(that.runs) || super.equals(other))
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return flows().hashCode();
  }

  private List<Flow> flows() {
    var flows = created.get();
    if (flows == null) {
      var all = new ArrayList<Flow>();
      for (var run : runs) {
        var pattern = run.pattern();
        for (var one : run.values()) {
          var match = pattern.match().and(run.field(), one.value(), one.mask());
          all.add(pattern.with(match, pattern.actions()));
        }
      }
      flows = List.copyOf(all);
      created = new WeakReference<>(flows);
    }
    return flows;
  }
}
