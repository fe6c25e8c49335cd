package io.heddle.model.observation;

import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.NbGlobal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The options that switch observation on, and those that limit it.
 *
 * @param everywhere whether the whole network is observed
 * @param oneIn one in this many new connections and drops is sampled
 * @param rate samples per second that each meter lets pass
 */
public record ObservationOptions(boolean everywhere, int oneIn, int rate) {
  /** The key in the options of NbGlobal, and in the other_config of a switch. */
  public static final String OBSERVE = DerivedIndexes.OBSERVED;

  /** The ID of the Flow_Sample_Collector_Set on hosts. */
  public static final long COLLECTOR_SET = 0x4845_4444;

  /** Reads the options of NbGlobal. An invalid number has its default. */
  public static ObservationOptions of(Function<String, Optional<String>> options) {
    return new ObservationOptions(
        options.apply(OBSERVE).filter("true"::equalsIgnoreCase).isPresent(),
        Count.ONE_IN.in(options),
        Count.RATE.in(options));
  }

  public static ObservationOptions of(Snapshot snapshot) {
    return of(snapshot.rows(NbGlobal.class).values().stream().findFirst());
  }

  private static ObservationOptions of(Optional<Row> global) {
    return of(key -> global.map(row -> row.as(NbGlobal.class).getOptionsMap().get(key)));
  }

  /** Describes the invalid options, for operators. */
  public static List<String> faults(Function<String, Optional<String>> options) {
    return Stream.of(Count.values())
        .filter(count -> options.apply(count.key).isPresent() && count.valid(options).isEmpty())
        .map(
            count ->
                "options:%s is no number from 1 to %d, so %d is used; set one"
                    .formatted(count.key, count.most, count.usual))
        .toList();
  }

  /** The switches that have the option themselves. */
  public static Set<UUID> switches(Snapshot snapshot) {
    return snapshot.index(LogicalSwitch.class, DerivedIndexes.OBSERVED, "");
  }

  /** Whether any part of the network is observed. */
  public static boolean anywhere(Snapshot snapshot) {
    for (var global : snapshot.rows(NbGlobal.class).values()) {
      if ("true".equalsIgnoreCase(global.as(NbGlobal.class).getOptionsOrDefault(OBSERVE, ""))) {
        return true;
      }
    }
    return !switches(snapshot).isEmpty();
  }

  private enum Count {
    ONE_IN("observe_one_in", 1, ObservationLimits.MOST_ONE_IN),
    RATE("observe_rate", ObservationLimits.RATE, ObservationLimits.MOST_RATE);

    private final String key;
    private final int usual;
    private final int most;

    Count(String key, int usual, int most) {
      this.key = key;
      this.usual = usual;
      this.most = most;
    }

    Optional<Integer> valid(Function<String, Optional<String>> options) {
      return options
          .apply(key)
          .filter(text -> text.matches("[1-9]\\d{0,8}"))
          .map(Integer::valueOf)
          .filter(number -> number <= most);
    }

    int in(Function<String, Optional<String>> options) {
      return valid(options).orElse(usual);
    }
  }
}
