package io.heddle.analysis.capture;

import io.heddle.analysis.explain.Explainer;
import io.heddle.analysis.explain.Question;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToIntFunction;

/**
 * What the flows do with a packet like one that has not arrived.
 *
 * @param points where the capture would see it, in its own direction
 * @param obstacle why the flows end it after the last of these points; empty if they do not
 * @param acl the rule that refuses it, if one does
 */
record Prediction(List<Point> points, Optional<String> obstacle, Optional<UUID> acl) {
  static final Prediction NONE = new Prediction(List.of(), Optional.empty(), Optional.empty());

  /** Traces a packet, while the flows still make copies for the capture. */
  static Prediction of(
      Question question,
      boolean reply,
      UUID capture,
      Points names,
      Snapshot snapshot,
      TracedNetwork network) {
    var explanation = Explainer.explain(snapshot, network, question);
    var points = new ArrayList<Point>();
    for (var leg : explanation.legs()) {
      for (var hop : leg.reply() == reply ? leg.trace().hops() : List.<Trace.Hop>of()) {
        for (var step : hop.allSteps().toList()) {
          if (step instanceof Trace.Captured(var by, var registers) && by.equals(capture)) {
            point(hop, registers, names).ifPresent(points::add);
          }
        }
      }
    }
    boolean ends =
        !explanation.works()
            && !explanation.legs().isEmpty()
            && explanation.legs().getLast().reply() == reply;
    var acl =
        explanation.steps().reversed().stream()
            .filter(step -> ends && step.reply() == reply)
            .flatMap(step -> step.row().stream())
            .limit(1)
            .map(row -> UUID.fromString(row.getUuid()))
            .filter(uuid -> snapshot.get(Acl.class, uuid).filter(Prediction::refuses).isPresent())
            .findFirst();
    return new Prediction(points, Optional.of(explanation.verdict()).filter(_ -> ends), acl);
  }

  private static boolean refuses(Acl rule) {
    return rule.getAction().equals("drop") || rule.getAction().equals("reject");
  }

  private static Optional<Point> point(Trace.Hop hop, Map<Field, Bits> registers, Points names) {
    ToIntFunction<Field> value = field -> (int) registers.getOrDefault(field, Bits.ZERO).low();
    return names.of(
        hop.host().chassis(),
        value.applyAsInt(Field.DATAPATH),
        value.applyAsInt(Field.INPORT),
        value.applyAsInt(Field.OUTPORT));
  }
}
