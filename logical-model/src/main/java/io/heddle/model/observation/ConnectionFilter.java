package io.heddle.model.observation;

import com.google.protobuf.Timestamp;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.NamedRow;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.ObservedConnection.Verdict;
import io.heddle.v1.Sampling;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies a query to the sums of one member, and merges the answers of all members. */
public final class ConnectionFilter {
  static final Comparator<ObservedConnection> NEWEST_FIRST =
      Comparator.comparingLong(ConnectionFilter::lastMillis)
          .reversed()
          .thenComparing(ObservedConnection::getId);

  /** Samples of one packet from several hosts arrive within this time, in milliseconds. */
  static final long SAME_PACKET = 2_000;

  private static final List<String> ACCEPTING =
      Stream.of(Cause.values())
          .filter(cause -> cause.verdict() == Verdict.ACCEPTED)
          .map(Cause::text)
          .toList();

  private final ConnectionQuery query;
  private final Optional<Prefix> addresses;

  /**
   * @throws IllegalArgumentException if the query is invalid; the message is for users
   */
  public ConnectionFilter(ConnectionQuery query) {
    this.query = query;
    this.addresses = Prefix.parse(query.getAddress());
    if (!query.getAddress().isEmpty() && addresses.isEmpty()) {
      throw new IllegalArgumentException("the address is neither an IP address nor a network");
    }
    if (!query.getPod().isEmpty() && query.getPod().indexOf('/') < 1) {
      throw new IllegalArgumentException("write the pod as NAMESPACE/NAME or NAMESPACE/");
    }
    if (Integer.toUnsignedLong(query.getLimit()) > ObservationLimits.MOST_REPORT) {
      throw new IllegalArgumentException(
          "the limit must be at most " + ObservationLimits.MOST_REPORT);
    }
  }

  /**
   * Selects the sums that a member contributes. Refusals are included if accepted connections are
   * wanted, because they may overrule those of other members.
   */
  void select(List<ObservedConnection> sums, ConnectionReport.Builder answer) {
    boolean accepted = wants(Verdict.ACCEPTED);
    var matching =
        sums.stream()
            .filter(sum -> accepted || wants(sum.getVerdict()))
            .filter(sum -> lastMillis(sum) >= millis(query.getSince()) - 2 * SAME_PACKET)
            .filter(this::matches);
    standing(matching)
        .sorted(NEWEST_FIRST)
        .collect(Collectors.partitioningBy(sum -> sum.getVerdict() == Verdict.ACCEPTED))
        .values()
        .forEach(
            some -> {
              var sent = some.subList(0, Math.min(2 * limit() + 1, some.size()));
              answer.addAllConnections(sent);
              if (sent.size() < some.size() && wants(some.get(sent.size()).getVerdict())) {
                answer.setTruncated(true);
              }
            });
  }

  private static Stream<ObservedConnection> standing(Stream<ObservedConnection> sums) {
    return sums.collect(Collectors.groupingBy(ConnectionFilter::ends)).values().stream()
        .flatMap(same -> same.stream().filter(one -> !overruled(one, same)));
  }

  /** Merges the answers of members, and adds the options of the snapshot. */
  public ConnectionReport merge(List<ConnectionReport> answers, Snapshot snapshot) {
    var byId = new HashMap<String, ObservedConnection>();
    for (var answer : answers) {
      answer.getConnectionsList().forEach(c -> byId.merge(c.getId(), c, ConnectionFilter::sum));
    }
    var shown =
        standing(byId.values().stream())
            .filter(connection -> lastMillis(connection) >= millis(query.getSince()))
            .filter(connection -> wants(connection.getVerdict()))
            .sorted(NEWEST_FIRST)
            .toList();
    return ConnectionReport.newBuilder()
        .addAllConnections(shown.subList(0, Math.min(limit(), shown.size())))
        .setTruncated(
            shown.size() > limit() || answers.stream().anyMatch(ConnectionReport::getTruncated))
        .setSampling(sampling(answers.stream().map(ConnectionReport::getSampling), snapshot))
        .build();
  }

  /** The options of the snapshot, with the sums of the members' counters. */
  static Sampling sampling(Stream<Sampling> members, Snapshot snapshot) {
    var options = ObservationOptions.of(snapshot);
    var sampling =
        Sampling.newBuilder()
            .setEverywhere(options.everywhere())
            .setSwitches(ObservationOptions.switches(snapshot).size())
            .setOneIn(options.oneIn())
            .setRate(options.rate());
    members.forEach(more -> add(sampling, more));
    return sampling.build();
  }

  static long lastMillis(ObservedConnection connection) {
    return millis(connection.getLast());
  }

  private static long millis(Timestamp time) {
    return time.getSeconds() * 1_000 + time.getNanos() / 1_000_000;
  }

  private int limit() {
    return query.getLimit() == 0 ? ObservationLimits.REPORT : query.getLimit();
  }

  private boolean wants(Verdict verdict) {
    return query.getVerdictsCount() == 0 || query.getVerdictsList().contains(verdict);
  }

  private boolean matches(ObservedConnection connection) {
    var port = query.getPort();
    return (port.isEmpty()
            || (connection.getPort() != 0 && port.equals(Integer.toString(connection.getPort())))
            || atEitherEnd(connection, end -> names(port, end.getRow())))
        && (query.getPod().isEmpty() || atEitherEnd(connection, this::isPod))
        && (query.getRule().isEmpty() || names(query.getRule(), connection.getRow()))
        && (query.getNetwork().isEmpty() || names(query.getNetwork(), connection.getNetwork()))
        && (addresses.isEmpty() || atEitherEnd(connection, this::hasAddress));
  }

  private static boolean atEitherEnd(ObservedConnection connection, Predicate<ConnectionEnd> test) {
    return test.test(connection.getSource()) || test.test(connection.getDestination());
  }

  private static boolean names(String text, NamedRow row) {
    return text.equals(row.getName()) || text.equals(row.getUuid());
  }

  private boolean isPod(ConnectionEnd end) {
    var name = end.getRow().getName();
    var pod = query.getPod();
    return end.getPod() && (pod.endsWith("/") ? name.startsWith(pod) : name.equals(pod));
  }

  private boolean hasAddress(ConnectionEnd end) {
    return AddressText.address(end.getAddress())
        .filter(addresses.orElseThrow()::contains)
        .isPresent();
  }

  /** Two members have the same sum if one has taken the host over from the other. */
  static ObservedConnection sum(ObservedConnection one, ObservedConnection other) {
    var newer = lastMillis(one) >= lastMillis(other) ? one : other;
    var older = one.getFirst().getSeconds() <= other.getFirst().getSeconds() ? one : other;
    return newer.toBuilder()
        .setFirst(older.getFirst())
        .setPackets(one.getPackets() + other.getPackets())
        .build();
  }

  private static void add(Sampling.Builder sum, Sampling more) {
    sum.setRecords(sum.getRecords() + more.getRecords())
        .setOverRate(sum.getOverRate() + more.getOverRate())
        .setLost(sum.getLost() + more.getLost())
        .setRefused(sum.getRefused() + more.getRefused())
        .setEvicted(sum.getEvicted() + more.getEvicted());
  }

  private static List<Object> ends(ObservedConnection connection) {
    var to = connection.getDestination();
    return List.of(
        connection.getSource(),
        to.getTranslatedAddress().isEmpty() ? to.getAddress() : to.getTranslatedAddress(),
        connection.getProtocol(),
        connection.getPort());
  }

  /**
   * Whether a later step has decided about the same packets. A connection that its sender's rules
   * accept and its receiver's rules drop is shown only as dropped.
   */
  private static boolean overruled(ObservedConnection one, List<ObservedConnection> same) {
    return same.stream()
        .filter(other -> other.getVerdict() != Verdict.WAITING)
        .anyMatch(
            other ->
                (step(other) > step(one) || repeats(one, other))
                    && lastMillis(other) >= lastMillis(one) - SAME_PACKET);
  }

  /** Each switch on the way may accept a packet without a row. One such line is enough. */
  private static boolean repeats(ObservedConnection one, ObservedConnection other) {
    return one.getVerdict() == Verdict.ACCEPTED
        && !one.hasRow()
        && one.getCause().equals(other.getCause())
        && (other.hasRow()
            || (other.getId().compareTo(one.getId()) < 0
                && lastMillis(one) >= lastMillis(other) - SAME_PACKET));
  }

  /**
   * The place of a decision on a packet's way. Only a decision of the receiver's rules is as final
   * as a refusal.
   */
  static int step(ObservedConnection connection) {
    boolean waits = connection.getVerdict() == Verdict.WAITING;
    int accepting = ACCEPTING.indexOf(waits ? Cause.ALLOWED_ONWARD.text() : connection.getCause());
    return accepting >= 0 ? accepting : ACCEPTING.size() - 1;
  }
}
