package io.heddle.feature.health;

import io.heddle.engine.Reads;
import io.heddle.feature.function.FunctionGroups;
import io.heddle.feature.health.HealthChecks.Check;
import io.heddle.feature.health.HealthChecks.Target;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Endpoint;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.NetworkFunction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The health check of a network function: pings that enter by its inport must leave by its outport.
 *
 * @param check empty if the function has none, or cannot be used
 */
public record FunctionChecks(Optional<Check> check, List<String> faults) {
  /** Link-local addresses (RFC 3927), which no router forwards. */
  private static final Address SOURCE = Endpoint.address("169.254.0.10").orElseThrow();

  private static final Address DESTINATION = Endpoint.address("169.254.0.11").orElseThrow();

  private static final String ADDRESSES =
      "probes have the addresses %s and %s, because the options svc_monitor_ip and"
          + " svc_monitor_ip_dst of NB_Global are not two addresses of one IP version; set both";

  public FunctionChecks {
    faults = List.copyOf(faults);
  }

  /**
   * @param options returns an option of the whole network
   */
  public static FunctionChecks of(
      Row function, Function<String, Optional<String>> options, RowSource rows) {
    var row = FunctionGroups.healthCheck(function.uuid(), rows);
    var outport = FunctionGroups.port(function.as(NetworkFunction.class).getOutport(), rows);
    if (row.isEmpty() || outport.isEmpty() || FunctionGroups.fault(function, rows).isPresent()) {
      return new FunctionChecks(Optional.empty(), List.of());
    }
    var faults = new ArrayList<String>();
    var timing = CheckTiming.of(row.get().getOptionsMap(), "its health check ", faults);
    var source = address(options.apply("svc_monitor_ip"), SOURCE);
    var destination = address(options.apply("svc_monitor_ip_dst"), DESTINATION);
    if (source.isEmpty() || !destination.map(Family::of).equals(source.map(Family::of))) {
      faults.add(ADDRESSES.formatted(SOURCE.toString(), DESTINATION.toString()));
      source = Optional.of(SOURCE);
      destination = Optional.of(DESTINATION);
    }
    var target = new Target(outport.get().getName(), new Endpoint(destination.get(), 0), "icmp");
    return new FunctionChecks(Optional.of(new Check(target, source.get(), timing)), faults);
  }

  /** The same for queries. */
  public static FunctionChecks of(Row function, Reads network) {
    return of(
        function,
        name -> network.related(GlobalOptions.OPTIONS, name).stream().findFirst(),
        network);
  }

  private static Optional<Address> address(Optional<String> text, Address usual) {
    return text.isEmpty() ? Optional.of(usual) : Endpoint.address(text.get());
  }
}
