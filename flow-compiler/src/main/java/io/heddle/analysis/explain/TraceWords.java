package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Delivered;
import io.heddle.analysis.trace.Trace.Delivery;
import io.heddle.analysis.trace.Trace.Hop;
import io.heddle.analysis.trace.Trace.Looked;
import io.heddle.analysis.trace.Trace.Tunnelled;
import io.heddle.analysis.trace.TraceText;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.model.analysis.Reachability.Step;
import io.heddle.model.analysis.Reachability.StepKind;
import io.heddle.v1.RowId;
import java.util.ArrayList;
import java.util.List;

/** Describes traces in the words of the network: switches, routers, rules and hosts. */
final class TraceWords {
  private final Places places;
  private final TracedNetwork network;
  private final PhysicalNetwork physical;

  TraceWords(Places places, TracedNetwork network, PhysicalNetwork physical) {
    this.places = places;
    this.network = network;
    this.physical = physical;
  }

  /**
   * One step for each switch and router, decision, tunnel and delivery. Flows before the first step
   * on a host belong to that step.
   */
  List<Step> steps(boolean reply, Trace trace) {
    var steps = new ArrayList<Step>();
    for (var hop : trace.hops()) {
      var flows = TraceText.steps(network, hop).iterator();
      var place = new String[] {""};
      var passed = new ArrayList<String>();
      int first = steps.size();
      hop.allSteps()
          .forEach(
              step -> {
                for (var words : words(reply, hop, step, place)) {
                  if (steps.size() > first) {
                    passBy(steps, passed);
                  }
                  steps.add(words);
                }
                passed.addAll(flows.next());
              });
      passBy(steps, passed);
    }
    return steps;
  }

  /** Adds flows to the last step, if there is one. */
  private static void passBy(List<Step> steps, List<String> flows) {
    if (!steps.isEmpty()) {
      int last = steps.size() - 1;
      var all = new ArrayList<>(steps.get(last).flows());
      // Flows after a resubmission are indented.
      String.join("\n", flows).stripIndent().lines().forEach(all::add);
      steps.set(last, steps.get(last).withFlows(all));
      flows.clear();
    }
  }

  /**
   * @param place the switch or router that the packet was in before
   */
  private List<Step> words(boolean reply, Hop hop, Trace.Step step, String[] place) {
    var host = hop.host().name();
    var words = new ArrayList<Step>();
    if (step instanceof Looked looked) {
      places
          .datapath(looked.registers())
          .filter(now -> !now.toString().equals(place[0]))
          .ifPresent(
              now -> {
                place[0] = now.toString();
                words.add(new Step(reply, host, now.kind(), place[0]));
              });
      hop.decided(looked).ifPresent(made -> words.add(decided(reply, host, made)));
    } else if (step instanceof Tunnelled sent) {
      words.add(new Step(reply, host, StepKind.TUNNEL, sent(sent)));
    } else if (step instanceof Delivered delivered) {
      words.add(delivered(reply, hop, delivered));
    }
    return words;
  }

  private Step decided(boolean reply, String host, Trace.Decided made) {
    var row =
        network
            .row(made)
            .map(
                found ->
                    RowId.newBuilder()
                        .setKind(found.kind().name())
                        .setUuid(found.uuid().toString())
                        .setVersion(found.version())
                        .build());
    var text = TraceText.reason(network, made);
    return new Step(reply, host, StepKind.DECISION, text, row, List.of());
  }

  private String sent(Tunnelled sent) {
    var to = network.host(sent.tunnel().chassis()).name();
    return "sent to "
        + (sent.tunnel().remote() ? "the remote chassis " : "")
        + to
        + " by "
        + sent.tunnel().type();
  }

  private Step delivered(boolean reply, Hop hop, Delivered delivered) {
    var host = hop.host();
    var delivery = new Delivery(host, delivered.ofport(), delivered.to(), delivered.packet());
    if (delivery.toVtep()) {
      var text = "sent " + delivered.to().name() + " as " + delivered.packet();
      return new Step(reply, host.name(), StepKind.TUNNEL, text);
    }
    var outside = physical.of(delivery);
    return new Step(
        reply,
        host.name(),
        outside.isPresent() ? StepKind.PHYSICAL : StepKind.DELIVERY,
        outside
                .map(name -> "sent into the physical network " + name)
                .orElse("delivered to " + delivered.to().logicalPort())
            + (" as " + delivered.packet()));
  }
}
