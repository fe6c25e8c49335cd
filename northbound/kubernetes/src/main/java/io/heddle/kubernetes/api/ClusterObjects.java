package io.heddle.kubernetes.api;

import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Patch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The objects of a Kubernetes cluster, as one connection to its API server shows them. */
public interface ClusterObjects extends AutoCloseable {
  /** Opens connections. */
  @FunctionalInterface
  interface Source {
    /**
     * @param expected kinds that had objects earlier
     * @param changed is called when there is something to {@link #take}
     */
    ClusterObjects open(Set<ObjectKind> expected, Runnable changed);
  }

  /** Returns whether all kinds are completely listed, and their watches work. */
  boolean isCurrent();

  /** Returns the objects that have changed since the last call; empty for deleted ones. */
  Map<ObjectId, Optional<ClusterObject>> take();

  /** Describes why the objects are not current, if the API server has failed or refused. */
  Optional<String> fault();

  /** Replaces the pending writes, and returns the failures of earlier attempts. */
  List<Fault> write(Set<Patch> pending);

  /** Creates events about the faults that last. */
  void report(List<Fault> faults);

  /**
   * Returns whether the server has fallen silent without ending its watches. They never recover.
   */
  boolean isDead();

  @Override
  void close();
}
