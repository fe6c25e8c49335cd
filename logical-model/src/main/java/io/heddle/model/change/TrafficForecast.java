package io.heddle.model.change;

import io.heddle.model.analysis.Forecast;
import io.heddle.model.observation.Conversations;
import io.heddle.model.observation.Entrances;
import io.heddle.model.observation.ObservationOptions;
import io.heddle.model.observation.Replay;
import io.heddle.model.observation.Target;
import io.heddle.model.observation.Traffic;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.v1.Acl;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.PlannedTraffic;
import io.heddle.v1.PortGroup;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the observed connections that a transaction would refuse. */
public final class TrafficForecast {
  private final Traffic traffic;
  private final Forecast forecast;
  private final Conversations conversations;
  private final PlannedTraffic.Builder plan = PlannedTraffic.newBuilder();

  private TrafficForecast(Traffic traffic, Forecast forecast) {
    this.traffic = traffic;
    this.forecast = forecast;
    this.conversations = new Conversations(traffic, forecast.before());
  }

  /**
   * Replays the traffic on the caller's thread.
   *
   * @return empty if no row would change
   */
  public static Optional<PlannedTraffic> of(
      Transaction transaction, Forecast forecast, Traffic traffic, LongSupplier nanos) {
    if (forecast.result().changes().isEmpty()) {
      return Optional.empty();
    }
    var plan = new TrafficForecast(traffic, forecast).replay(nanos);
    boolean objects = plan.getRefused() + plan.getDoubtsCount() > 0;
    return Optional.of(plan.setRefuses(objects && transaction.getKeepObserved()).build());
  }

  private PlannedTraffic.Builder replay(LongSupplier nanos) {
    var lines = conversations.opened();
    plan.setBasis(traffic.basis()).setObserved(lines.size());
    addDoubts(lines);
    var replay = forecast.replay().get();
    var entrances = new Entrances(lines, forecast.before());
    long end = nanos.getAsLong() + ChangeLimits.REPLAY_TIME.toNanos();
    var unknown = new ArrayList<String>();
    int idle = 0;
    int done = 0;
    for (; done < lines.size() && nanos.getAsLong() - end < 0; done++) {
      var line = lines.get(done);
      var fate =
          Conversations.isPort(line.getSource())
              ? replay.fromPort(line)
              : replay.fromOutside(line, entrances.of(line, conversations.targetsOutside(line)));
      if (fate instanceof Replay.Refused refused) {
        add(line, refused);
      } else if (fate instanceof Replay.Unknown cause) {
        unknown.add(
            "%s > %s %s: %s"
                .formatted(
                    line.getSource().getAddress(),
                    line.getDestination().getAddress(),
                    Target.of(line).service(),
                    cause.why()));
      } else if (fate instanceof Replay.Idle) {
        idle++;
      }
    }
    if (done < lines.size()) {
      plan.addDoubts(
          "%d connections were not replayed within the limit of %d s"
              .formatted(lines.size() - done, ChangeLimits.REPLAY_TIME.toSeconds()));
    }
    if (!unknown.isEmpty()) {
      plan.addDoubts(
          "%d of the connections cannot be replayed, such as %s"
              .formatted(unknown.size(), unknown.get(0)));
    }
    if (idle > 0) {
      plan.getBasisBuilder()
          .addGaps(idle + " of the observed connections, which fail without the change too");
    }
    return plan;
  }

  private void add(ObservedConnection line, Replay.Refused fate) {
    plan.setRefused(plan.getRefused() + 1);
    if (plan.getConnectionsCount() == ChangeLimits.LISTED_CONNECTIONS) {
      return;
    }
    var destination = line.getDestination();
    if (!fate.target().address().equals(destination.getAddress())) {
      destination =
          ConnectionEnd.newBuilder()
              .setAddress(fate.target().address())
              .setTranslatedAddress(destination.getAddress())
              .build();
    }
    var refused =
        plan.addConnectionsBuilder()
            .setSource(line.getSource())
            .setDestination(destination)
            .setProtocol(line.getProtocol())
            .setPort(fate.target().port())
            .setCount(line.getPackets())
            .setLast(line.getLast())
            .setReason(fate.reason())
            .setScan(conversations.isScan(line));
    fate.row().ifPresent(refused::setRow);
    var known = conversations.backs(line).stream().map(ObservedConnection::getDestination).toList();
    for (var address : fate.backends()) {
      refused.addBackends(
          known.stream()
              .filter(end -> end.getAddress().equals(address))
              .findFirst()
              .orElseGet(() -> ConnectionEnd.newBuilder().setAddress(address).build()));
    }
  }

  private void addDoubts(List<ObservedConnection> lines) {
    var basis = traffic.basis();
    if (!Traffic.isOn(basis)) {
      plan.addDoubts("nothing is observed; begin with: heddlectl observe --start");
    } else if (lines.isEmpty()) {
      plan.addDoubts("no accepted connection has been observed");
    } else if (!basis.getSampling().getEverywhere() && !concernsOnlyObservedSwitches()) {
      plan.addDoubts(
          "the change can affect switches that are not observed; observe the whole network");
    }
    if (basis.getSilentMembersCount() > 0) {
      plan.addDoubts("no answer from " + Traffic.some(basis.getSilentMembersList()));
    }
  }

  private boolean concernsOnlyObservedSwitches() {
    var observed =
        ObservationOptions.switches(forecast.before()).stream()
            .map(UUID::toString)
            .collect(Collectors.toSet());
    return forecast.result().changes().stream()
        .flatMap(Change::sides)
        .flatMap(this::switches)
        .allMatch(observed::contains);
  }

  /** The UUIDs of the switches whose connections a row decides about; "" stands for any switch. */
  private Stream<String> switches(Row row) {
    if (row.value() instanceof Acl acl) {
      return Stream.concat(
          acl.getSwitchesList().stream(), acl.getPortGroupsList().stream().flatMap(this::ofGroup));
    } else if (row.value() instanceof LogicalSwitchPort port) {
      return Stream.of(port.getLogicalSwitch());
    }
    return row.value() instanceof PortGroup ? ofGroup(row.uuid().toString()) : Stream.of("");
  }

  private Stream<String> ofGroup(String uuid) {
    return Stream.of(forecast.before(), forecast.result().snapshot())
        .flatMap(rows -> rows.values(LogicalSwitchPort.class, "port_groups", uuid))
        .map(LogicalSwitchPort::getLogicalSwitch);
  }
}
