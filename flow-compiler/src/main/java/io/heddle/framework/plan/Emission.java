package io.heddle.framework.plan;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Flow;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.runtime.Recent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** The output of a feature for one key: flows by layer, routes for BGP, and problems. */
public record Emission(
    Map<Layer, List<Flow>> flows,
    Decisions decisions,
    List<Announcement> announcements,
    List<Problem> problems) {

  /** Initial capacity; most outputs have one or two flows. */
  private static final int FEW = 2;

  private static final Recent<Layer> LAYERS = new Recent<>();
  private static final Recent<Decision> DECISIONS = new Recent<>();

  public static final Emission NOTHING =
      new Emission(Map.of(), Decisions.NONE, List.of(), List.of());

  /** Collects the output of a feature. */
  public static final class Sink {
    // Lists are created with their first element, because most sinks stay empty.

    private List<Flow> flows = List.of();

    /** Layer of each flow. */
    private List<Layer> layers = List.of();

    private Map<Long, Decision> decisions = Map.of();

    private List<Announcement> announcements = List.of();
    private List<Problem> problems = List.of();

    /** All flows of the output, if they are those of a set. */
    private Map<Layer, List<Flow>> ofSet = Map.of();

    /** Null outside a query. */
    private Object key;

    /** Returns the output for one key. */
    <K> Emission collect(Feature.Emitter<K> emitter, K of, Reads reads) {
      key = of;
      emitter.emit(of, reads, this);
      // Here the flows are still in the CPU's cache, and the first update has many threads.
      flows.forEach(Flow::cookie);
      return emission();
    }

    public void flow(Layer layer, Flow flow) {
      flow.checkShared();
      if (flows.isEmpty()) {
        flows = new ArrayList<>(FEW);
        layers = new ArrayList<>(FEW);
      }
      layers.add(LAYERS.shared(layer));
      flows.add(flow);
    }

    /** Adds a flow of which traces and counters show what it decides. */
    public void flow(Layer layer, Flow flow, Decision decision) {
      flow(layer, flow);
      if (decisions.isEmpty()) {
        decisions = new HashMap<>(FEW);
      }
      decisions.put(flow.cookie(), DECISIONS.shared(decision));
    }

    /** Makes these flows the whole output. They decide nothing, so no finisher sees them. */
    void flows(Layer layer, SetFlows all) {
      ofSet = all.isEmpty() ? Map.of() : Map.of(LAYERS.shared(layer), all);
    }

    /** Adds a route that each member sends to its BGP peers. */
    public void announce(Announcement announcement) {
      if (announcements.isEmpty()) {
        announcements = new ArrayList<>(FEW);
      }
      announcements.add(announcement);
    }

    boolean hasFlows() {
      return !flows.isEmpty();
    }

    /** What a flow that was added decides. */
    public Optional<Decision> decision(Flow flow) {
      return decisions.isEmpty()
          ? Optional.empty()
          : Optional.ofNullable(decisions.get(flow.cookie()));
    }

    /**
     * Replaces the flows that were added. They keep their layers and decisions.
     *
     * @param change returns the same object for a flow that stays
     */
    @SuppressWarnings("ReferenceEquality") // Equality would compute the cookies of all flows.
    public void change(UnaryOperator<Flow> change) {
      for (int i = 0; i < flows.size(); i++) {
        var before = flows.get(i);
        var after = change.apply(before);
        if (after != before) {
          flows.set(i, after);
          decision(before).ifPresent(decision -> decisions.put(after.cookie(), decision));
        }
      }
    }

    /** Adds a problem of the usual impact: one port, rule or service does not work. */
    public void problem(String kind, String name, String message) {
      problem(Impact.FAILURE, kind, name, message);
    }

    /**
     * @param message what is wrong, and what to do about it
     */
    public void problem(Impact impact, String kind, String name, String message) {
      if (problems.isEmpty()) {
        problems = new ArrayList<>(1);
      }
      var row = key instanceof UUID uuid ? Optional.of(uuid) : Optional.<UUID>empty();
      problems.add(new Problem(kind, name, message, impact, row));
    }

    Emission emission() {
      if (!ofSet.isEmpty()) {
        return new Emission(ofSet, Decisions.NONE, List.of(), List.of());
      }
      return flows.isEmpty() && announcements.isEmpty() && problems.isEmpty()
          ? NOTHING
          : new Emission(
              byLayer(), allDecisions(), List.copyOf(announcements), List.copyOf(problems));
    }

    private Decisions allDecisions() {
      if (decisions.isEmpty()) {
        return Decisions.NONE;
      }
      var first = decisions.get(flows.get(0).cookie());
      boolean common = first != null;
      for (int i = 1; common && i < flows.size(); i++) {
        common = first.equals(decisions.get(flows.get(i).cookie()));
      }
      return common ? new Decisions.Common(first) : new Decisions.ByCookie(Map.copyOf(decisions));
    }

    private Map<Layer, List<Flow>> byLayer() {
      int same = 1;
      while (same < layers.size() && layers.get(same).equals(layers.get(0))) {
        same++;
      }
      if (same == flows.size()) {
        return Map.of(layers.get(0), same == 1 ? List.of(flows.get(0)) : List.copyOf(flows));
      }
      if (flows.size() == 2) {
        return Map.of(layers.get(0), List.of(flows.get(0)), layers.get(1), List.of(flows.get(1)));
      }
      var all = new LinkedHashMap<Layer, List<Flow>>();
      for (int i = 0; i < flows.size(); i++) {
        all.computeIfAbsent(layers.get(i), l -> new ArrayList<>(FEW)).add(flows.get(i));
      }
      all.replaceAll((layer, list) -> List.copyOf(list));
      return Map.copyOf(all);
    }
  }
}
