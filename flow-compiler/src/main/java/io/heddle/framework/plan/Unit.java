package io.heddle.framework.plan;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The flows of one feature for one subject, the smallest part of a plan that changes as a whole.
 * All chassis share one object per unit, and units are compared by identity.
 */
public final class Unit {
  private final UnitKey key;
  private final List<Flow> flows;
  private final Decisions decisions;

  /** Null until the unit is sent. Weak, because the bytes would double the memory of its flows. */
  private volatile WeakReference<Object> encoded;

  /** 0 until it is known, then 1 with needs and -1 without. All threads find the same. */
  private byte needs;

  public Unit(UnitKey key, List<Flow> flows, Decisions decisions) {
    this.key = key;
    this.flows = flows instanceof SetFlows ? flows : List.copyOf(flows);
    this.decisions = decisions;
  }

  /** Creates a unit whose flows decide nothing that people ask about. */
  public Unit(UnitKey key, List<Flow> flows) {
    this(key, flows, Decisions.NONE);
  }

  public UnitKey key() {
    return key;
  }

  public List<Flow> flows() {
    return flows;
  }

  /** Whether any flow has a {@linkplain Flow#forEachNeed need}, as few have. */
  public boolean hasNeeds() {
    byte known = needs;
    if (known == 0) {
      var all = new ArrayList<Action>();
      flows.forEach(flow -> flow.forEachNeed(all::add));
      known = (byte) (all.isEmpty() ? -1 : 1);
      needs = known;
    }
    return known > 0;
  }

  /** What flows decide; may also be about flows of the same subject in other layers. */
  public Decisions decisions() {
    return decisions;
  }

  /** What one of the unit's flows decides. */
  public Optional<Decision> decision(Flow flow) {
    return decisions.of(flow);
  }

  /** Returns the encoded flows, which switches share that get the unit at about the same time. */
  public <T> T encoded(Class<T> type, Function<Unit, T> encoder) {
    var bytes = encoded == null ? null : encoded.get();
    if (bytes == null) {
      bytes = encoder.apply(this);
      encoded = new WeakReference<>(bytes);
    }
    return type.cast(bytes);
  }
}
