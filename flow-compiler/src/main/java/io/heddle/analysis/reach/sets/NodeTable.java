package io.heddle.analysis.reach.sets;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.OptionalLong;
import jdd.bdd.BDD;
import jdd.bdd.OptimizedCache;
import jdd.util.Configuration;

/**
 * JDD's table of BDD nodes, with limits. JDD counts references by hand. Here a node has one
 * reference for as long as Java can reach its {@link PacketSet}.
 */
final class NodeTable extends BDD {
  private static final int FIRST_NODES = 1 << 15;

  /** Small networks never fill the first table, and need no caches of several megabytes. */
  private static final int FIRST_CACHE_ENTRIES = 1 << 13;

  private static final int CACHE_ENTRIES = 1 << 17;

  /** Number of operations between two looks at the clock. */
  private static final int PACE = 1 << 10;

  /** The multiplier of Fibonacci hashing. */
  private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

  private static final class Handle extends WeakReference<PacketSet> {
    private final int node;

    Handle(PacketSet set, ReferenceQueue<PacketSet> queue) {
      super(set, queue);
      this.node = set.node;
    }
  }

  private final ReferenceQueue<PacketSet> unreachable = new ReferenceQueue<>();
  private final int most;
  private Handle[] handles = new Handle[FIRST_NODES];
  private OptionalLong deadline = OptionalLong.empty();
  private long operations;
  private int visits;

  /** Some pairs of nodes without a common frame. Valid until unused nodes are freed. */
  private long[] disjoint = new long[FIRST_CACHE_ENTRIES];

  NodeTable(int most) {
    super(FIRST_NODES, FIRST_CACHE_ENTRIES);
    this.most = most;
    for (int i = 0; i < HeaderField.VARIABLES; i++) {
      createVar();
    }
  }

  void endAt(long nanoTime) {
    deadline = OptionalLong.of(nanoTime);
  }

  /** Returns the only set with this node. Operands stay valid until their result is passed here. */
  PacketSet set(int node, PacketSpace space) {
    if (node >= handles.length) {
      handles = Arrays.copyOf(handles, Math.max(node + 1, 2 * handles.length));
    }
    var known = handles[node];
    var set = known == null ? null : known.get();
    if (set == null) {
      set = new PacketSet(space, node);
      handles[node] = new Handle(set, unreachable);
      if (known == null) {
        ref(node);
      }
    }
    count();
    return set;
  }

  private void count() {
    if (++operations % PACE == 0) {
      release();
      checkTime();
    }
  }

  long operations() {
    return operations;
  }

  /** Whether two sets have a frame in common. */
  boolean overlap(int one, int other) {
    count();
    return meet(one, other);
  }

  private boolean meet(int one, int other) {
    if (one == PacketSet.NONE || other == PacketSet.NONE) {
      return false;
    } else if (one == PacketSet.ALL || other == PacketSet.ALL || one == other) {
      return true;
    }
    long pair = (long) Math.min(one, other) << Integer.SIZE | Math.max(one, other);
    int slot = (int) ((pair * SPREAD) >>> Integer.SIZE) & (disjoint.length - 1);
    if (disjoint[slot] == pair) {
      return false;
    }
    if (++visits % (PACE * PACE) == 0) {
      checkTime();
    }
    int variable = Math.min(getVar(one), getVar(other));
    boolean first = getVar(one) == variable;
    boolean second = getVar(other) == variable;
    if (meet(first ? getLow(one) : one, second ? getLow(other) : other)
        || meet(first ? getHigh(one) : one, second ? getHigh(other) : other)) {
      return true;
    }
    disjoint[slot] = pair;
    return false;
  }

  private void release() {
    for (var gone = unreachable.poll(); gone != null; gone = unreachable.poll()) {
      var handle = (Handle) gone;
      if (handles[handle.node] == handle) {
        handles[handle.node] = null;
        deref(handle.node);
      }
    }
  }

  private void checkTime() {
    if (deadline.isPresent() && System.nanoTime() - deadline.getAsLong() > 0) {
      throw new TooComplexException("the analysis has reached its time limit", false);
    }
  }

  /** JDD calls this when the table is full. It frees unused nodes, and grows if they are few. */
  @Override
  protected void grow() {
    checkTime();
    // JDD adds a fixed number of nodes, so a large table would be searched for unused ones all the
    // time. The settings are static, but any value suits all tables.
    Configuration.nodetableSmallSize = Integer.MAX_VALUE;
    Configuration.nodetableGrowMax = table_size / 2;
    nodesminfree = table_size / 4;
    disjoint = new long[CACHE_ENTRIES];
    super.grow();
    if (op_cache.getSize() < CACHE_ENTRIES) {
      enlargeCaches();
    }
    if (table_size > most) {
      throw new TooComplexException("the analysis has reached its memory limit", true);
    }
  }

  /** The shapes and proportions are those of JDD's constructor. */
  private void enlargeCaches() {
    op_cache = new OptimizedCache("OP", CACHE_ENTRIES, 3, 2);
    not_cache = new OptimizedCache("NOT", CACHE_ENTRIES / 2, 1, 1);
    ite_cache = new OptimizedCache("ITE", CACHE_ENTRIES / 4, 3, 3);
    quant_cache = new OptimizedCache("QUANT", CACHE_ENTRIES / 3, 3, 2);
  }
}
