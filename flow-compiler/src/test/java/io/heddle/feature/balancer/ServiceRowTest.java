package io.heddle.feature.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ServiceRowTest {
  @Test
  void aServiceUsesALimitedNumberOfBackEnds() {
    var backends =
        IntStream.rangeClosed(0, ServiceRow.BACKENDS_OF_SERVICE)
            .mapToObj(i -> "10.0.%d.%d:80".formatted(i / 250, 1 + i % 250))
            .collect(Collectors.joining(","));
    var faults = new ArrayList<String>();
    var vips = Map.of("203.0.113.80:80", backends);
    var services = ServiceRow.services(LoadBalancer.getDefaultInstance(), vips, faults);
    assertEquals(
        List.of(ServiceRow.BACKENDS_OF_SERVICE),
        services.values().stream().map(List::size).toList());
    assertEquals(
        List.of("203.0.113.80:80 uses only its first 1000 back ends; remove some"), faults);
  }
}
