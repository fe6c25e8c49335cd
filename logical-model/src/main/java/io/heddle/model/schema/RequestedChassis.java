package io.heddle.model.schema;

import com.google.protobuf.Message;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.stream.Stream;

/** The {@code options:requested-chassis} of switch ports (ovn-nb(5)), and its index. */
public final class RequestedChassis {
  /** The index of switch ports by each name in the option. */
  public static final String INDEX = "options:requested-chassis";

  private RequestedChassis() {}

  /**
   * Returns the names or hostnames in order of preference, or none if any chassis may have the
   * port. An option that consists of commas permits no chassis, instead of all.
   */
  public static List<String> of(LogicalSwitchPort port) {
    var text = port.getOptionsOrDefault("requested-chassis", "");
    if (text.isBlank()) {
      return List.of();
    }
    var names = Stream.of(text.split(",")).map(String::strip).filter(n -> !n.isEmpty()).toList();
    return names.isEmpty() ? List.of(text) : names;
  }

  static Index index(Kind ports) {
    return new Index(ports, INDEX, (Message port) -> of((LogicalSwitchPort) port));
  }
}
