package io.heddle.model.host;

import io.heddle.model.net.Quoted;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rate at which a VM's frames enter the physical network of its switch (ovn-nb(5)). Its host
 * has a queue for them there, whose ID is the connection tracking zone of the port. The queue of a
 * localnet port is for all frames of the switch that have no other.
 *
 * @param minRate bits per second that the port always gets; 0 if there is no guarantee
 * @param maxRate bits per second that it does not exceed; 0 if there is no limit
 * @param burst bits that pass at once; 0 for the default
 */
public record PortQueue(long minRate, long maxRate, long burst) {
  private static final String MIN_RATE = "qos_min_rate";
  private static final String MAX_RATE = "qos_max_rate";
  private static final String BURST = "qos_burst";

  /** Whether the port's row has one of the options. */
  public static boolean isWanted(LogicalSwitchPort port) {
    return port.getOptionsCount() > 0
        && Stream.of(MIN_RATE, MAX_RATE, BURST).anyMatch(port::containsOptions);
  }

  /** The queue of a port; empty if it needs none, or cannot have one. */
  public static Optional<PortQueue> of(LogicalSwitchPort port) {
    if (!isWanted(port) || !canHave(port)) {
      return Optional.empty();
    }
    var queue = new PortQueue(rate(port, MIN_RATE), rate(port, MAX_RATE), rate(port, BURST));
    return Optional.of(queue).filter(some -> some.minRate + some.maxRate + some.burst > 0);
  }

  private static boolean canHave(LogicalSwitchPort port) {
    return port.getType().equals(ProviderPort.LOCALNET)
        || (port.getType().isEmpty() && port.getParentName().isEmpty());
  }

  /** An invalid number counts as 0, as in OVN. */
  private static long rate(LogicalSwitchPort port, String option) {
    var text = port.getOptionsOrDefault(option, "");
    return isNumber(text) ? Long.parseLong(text) : 0;
  }

  /** Whether a VM's port should have a highest rate, but its value is invalid. */
  public static boolean lacksLimit(LogicalSwitchPort port) {
    var text = port.getOptionsOrDefault(MAX_RATE, "");
    return port.getType().isEmpty()
        && port.getParentName().isEmpty()
        && !text.isBlank()
        && !isNumber(text);
  }

  private static boolean isNumber(String text) {
    return text.matches("\\d{1,17}");
  }

  /** What is wrong with the options, worded for operators. */
  public static List<String> faults(LogicalSwitchPort port) {
    if (!canHave(port)) {
      return List.of("options:qos_… have no effect on this type of port; remove them");
    }
    return Stream.of(MIN_RATE, MAX_RATE, BURST)
        .filter(port::containsOptions)
        .filter(option -> !isNumber(port.getOptionsOrThrow(option)))
        .map(
            option ->
                "options:%s is %s, not a number of bits%s; set one"
                    .formatted(
                        option,
                        Quoted.of(port.getOptionsOrThrow(option)),
                        option.equals(BURST) ? "" : " per second"))
        .toList();
  }
}
