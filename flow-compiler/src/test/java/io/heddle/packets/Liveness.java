package io.heddle.packets;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.heddle.framework.flow.Flow;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks that flows write every register before they read it, in all tables where the register's
 * lifetime guarantees that. For this it follows all possible packets at once through the flows of a
 * switch, without regard to their headers.
 *
 * <p>The time depends on the number of {@linkplain FlowShape shapes}, not of flows, and switches
 * whose flows have the same shapes are checked once. Thread-safe.
 */
public final class Liveness {
  private final RegisterUse use = new RegisterUse();

  /** The shapes of all flows so far, because most flows stay when a network changes. */
  private final Map<Flow, FlowShape> shapes = new ConcurrentHashMap<>();

  /** Equal shapes are one object, so that they are compared quickly. */
  private final Interner<FlowShape> distinct = Interners.newStrongInterner();

  /** The flows that have passed. */
  private final Set<Pipeline> passed = ConcurrentHashMap.newKeySet();

  /**
   * Checks the flows of one switch.
   *
   * @throws AssertionError if a flow may read a register that was not written, or the bit of
   *     another flag ({@link FlagPaths})
   */
  public void check(Collection<Flow> flows) {
    var pipeline = Pipeline.of(flows, this::shape);
    if (!passed.contains(pipeline)) {
      FlagPaths.check(flows);
      var found = new RegisterUse();
      try {
        new PacketWalk(pipeline, found).all();
      } catch (PacketWalk.UnwrittenRegister e) {
        var reader = flows.stream().filter(f -> FlowShape.of(f).equals(e.reader())).findFirst();
        throw new AssertionError(reader.orElseThrow() + " " + e.getMessage(), e);
      }
      synchronized (use) {
        use.add(found);
      }
      passed.add(pipeline);
    }
  }

  /** See {@link RegisterUse#faults}; of all flows that have passed. */
  List<String> faults() {
    synchronized (use) {
      return use.faults();
    }
  }

  private FlowShape shape(Flow flow) {
    var shape = shapes.get(flow);
    if (shape == null) {
      shape = distinct.intern(FlowShape.of(flow));
      shapes.put(flow, shape);
    }
    return shape;
  }
}
