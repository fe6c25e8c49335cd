package io.heddle.compiler;

import io.heddle.model.analysis.Forecast;
import io.heddle.v1.HostFlows;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A forecast that has counted the flows of a member's {@link Share}.
 *
 * @param rest everything but the hosts
 * @param counted all chassis of the share, also those whose flows stay
 * @param foreign the other chassis, by name; none if the transaction is refused
 */
record PartialForecast(Forecast rest, List<HostFlows> counted, Map<String, UUID> foreign) {
  long revision() {
    return rest.before().revision();
  }

  /** The foreign chassis whose names are not reported. */
  Set<UUID> missing(Map<String, HostFlows> reported) {
    return foreign.keySet().stream()
        .filter(name -> !reported.containsKey(name))
        .map(foreign::get)
        .collect(Collectors.toSet());
  }

  /** Adds the counts of all foreign chassis, by name. */
  Forecast with(Map<String, HostFlows> reported) {
    var hosts =
        Stream.concat(counted.stream(), foreign.keySet().stream().map(reported::get))
            .filter(host -> host.getAdded() + host.getRemoved() > 0)
            .sorted(Comparator.comparing(HostFlows::getChassis))
            .toList();
    return new Forecast(
        rest.before(),
        rest.result(),
        rest.problemsBefore(),
        rest.problemsAfter(),
        hosts,
        rest.routes());
  }
}
