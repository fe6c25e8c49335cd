package io.heddle.framework.plan;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.punt.PacketIns;
import java.util.List;
import java.util.function.Consumer;

/**
 * One function of the network, expressed as flows. A feature consists of pure functions from the
 * network to flows and declares the keys that they are called for. It belongs to a topic;
 * ARCHITECTURE.md lists the topics that each topic may use.
 */
public interface Feature {
  /** The rules of the feature, in any order. */
  List<Rule<?>> rules();

  /** How guards account for the feature. There is no default, so that none is forgotten. */
  Coverage coverage();

  /**
   * Relations with the bills of rows whose flows can be the product of two inputs. They precede all
   * {@link #exports}, and may read those of {@code topology}, address sets, and those before them
   * in the list.
   */
  default List<Relation<?, ?>> bills() {
    return List.of();
  }

  /**
   * Relations that other topics read, directly or as parts of a {@link Relation#union}. They may
   * read those of {@code topology}. Any other relation that one of them reads must precede it in
   * the list.
   */
  default List<Relation<?, ?>> exports() {
    return List.of();
  }

  /**
   * Relations that only this feature's topic needs. They may read those of {@code topology}, all
   * {@link #exports}, and those that precede them in the list. A relation that only serves as a
   * domain needs no entry.
   */
  default List<Relation<?, ?>> relations() {
    return List.of();
  }

  /**
   * Handlers of the packet-ins that the feature's flows cause. The controller starts them; no other
   * code names them.
   */
  default List<PacketIns> packetIns() {
    return List.of();
  }

  /** Changes that the feature makes to the flows of all features. */
  default List<Finisher> finishers() {
    return List.of();
  }

  default String name() {
    return getClass().getSimpleName();
  }

  /** An emitter and the domain whose keys it is called for. */
  record Rule<K>(Domain<K> domain, Emitter<K> emitter) {
    public static <K> Rule<K> forEach(Domain<K> domain, Emitter<K> emitter) {
      return new Rule<>(domain, emitter);
    }

    /** Returns a rule whose flows are the same in every network. */
    public static Rule<Domain.Once> fixed(Consumer<Emission.Sink> emitter) {
      return new Rule<>(new Domain.Once(), (once, network, out) -> emitter.accept(out));
    }

    /** Returns a rule that hands this rule's output to the finishers. */
    public Rule<K> finishedBy(List<Finisher> finishers) {
      return new Rule<>(
          domain,
          (key, network, out) -> {
            emitter.emit(key, network, out);
            for (int i = 0; out.hasFlows() && i < finishers.size(); i++) {
              finishers.get(i).finish(network, out);
            }
          });
    }
  }

  /** Changes the flows of one key after they were emitted. */
  @FunctionalInterface
  interface Finisher {
    void finish(Reads network, Emission.Sink out);
  }

  /** Emits the flows and problems of one key. */
  @FunctionalInterface
  interface Emitter<K> {
    void emit(K key, Reads network, Emission.Sink out);
  }
}
