package io.heddle.framework.plan;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Roots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The output of one rule of a feature for one key, as a query. */
public record EmissionQuery<K>(Source<K> source, K key) implements Query<Emission> {
  private static final Logger LOG = LoggerFactory.getLogger(EmissionQuery.class);

  /** The part that the queries of one rule in one engine share. */
  public record Source<K>(String feature, int number, Feature.Emitter<K> emitter) {}

  public static <K> Roots<K, Emission> roots(String feature, int number, Feature.Rule<K> rule) {
    var source = new Source<>(feature, number, rule.emitter());
    return new Roots<>(rule.domain(), key -> new EmissionQuery<>(source, key));
  }

  public String feature() {
    return source.feature();
  }

  public int number() {
    return source.number();
  }

  // Excludes the emitter, which follows from the other fields in one engine.

  @Override
  public boolean equals(Object other) {
    return other instanceof EmissionQuery<?> emitted
        && emitted.number() == number()
        && emitted.feature().equals(feature())
        && emitted.key.equals(key);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * feature().hashCode() + number()) + key.hashCode();
  }

  @Override
  public boolean isEmpty(Emission answer) {
    return answer.flows().isEmpty()
        && answer.announcements().isEmpty()
        && answer.problems().isEmpty();
  }

  /**
   * Catches exceptions, so that a fault in one feature affects the flows of one key and not the
   * whole network.
   */
  @Override
  public Emission answer(Reads network) {
    try {
      return new Emission.Sink().collect(source.emitter(), key, network);
    } catch (RuntimeException fault) {
      LOG.error("{} failed for {}", feature(), key, fault);
      var sink = new Emission.Sink();
      sink.problem(
          feature(),
          String.valueOf(key),
          "internal fault: " + fault + "; report it with Heddle's log");
      return sink.emission();
    }
  }
}
