package io.heddle.model.observation;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.ObservedConnection.Verdict;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Joins the sums that one connection leaves on its way: at each ACL, on each host, and before and
 * after each translation. A line of this class stands for all connections from one source to one
 * {@link Target}. It has the last decision that was sampled, and the count of that step.
 */
public final class Conversations {
  /** The lowest port that Linux gives to clients. */
  private static final int EPHEMERAL = 32_768;

  private static final Comparator<ObservedConnection> MOST_FIRST =
      Comparator.comparingLong(ObservedConnection::getPackets)
          .reversed()
          .thenComparing(ObservedConnection::getId);

  /**
   * @param port the UUID of the sender's port; empty for other senders
   */
  record Key(String address, String port, Target target) {
    static Key of(ObservedConnection line) {
      var source = line.getSource();
      var port = isPort(source) ? source.getRow().getUuid() : "";
      return new Key(source.getAddress(), port, Target.of(line));
    }

    Key to(Target other) {
      return new Key(address, port, other);
    }
  }

  private final Translations translations;
  private final Grouped<Key, ObservedConnection> accepted = new Grouped<>();
  private final Grouped<Key, ObservedConnection> refused = new Grouped<>();

  /** The addresses from which ports send, and the targets before and after translations. */
  private final Set<String> portAddresses = new HashSet<>();

  private final Set<Target> portTargets = new HashSet<>();
  private final Set<Key> scans;

  public Conversations(Traffic traffic, Snapshot snapshot) {
    translations = new Translations(traffic.sums().isEmpty() ? Snapshot.empty() : snapshot.valid());
    var datagrams =
        traffic.sums().stream()
            .filter(sum -> sum.getUntracked() && sum.getPort() < EPHEMERAL)
            .map(sum -> List.of(sum.getDestination().getAddress(), sum.getSource().getAddress()))
            .collect(Collectors.toSet());
    traffic.sums().stream()
        .filter(sum -> !sum.getSource().getAddress().isEmpty() && !isReply(sum, datagrams))
        .collect(Collectors.groupingBy(Key::of))
        .forEach(this::add);
    scans = Scans.among(accepted.values(), refused.values());
  }

  /**
   * @param requests the server and the client of each untracked request
   */
  private static boolean isReply(ObservedConnection sum, Set<List<String>> requests) {
    return sum.getUntracked()
        && sum.getPort() >= EPHEMERAL
        && requests.contains(
            List.of(sum.getSource().getAddress(), sum.getDestination().getAddress()));
  }

  private void add(Key key, List<ObservedConnection> sums) {
    var passed = sums.stream().filter(Traffic::isAccepted).toList();
    // Only some switches know the receiver's name, and several tenants may have its address.
    boolean named = passed.stream().anyMatch(sum -> sum.getDestination().hasRow());
    parts(
            passed.stream().filter(sum -> sum.getDestination().hasRow() == named),
            sum -> sum.getDestination().getRow().getUuid())
        .forEach(same -> accepted.put(key, withService(lastStep(same))));
    parts(
            sums.stream().filter(sum -> !Traffic.isAccepted(sum)),
            sum -> List.of(sum.getCause(), sum.getRow(), sum.getNetwork()))
        .forEach(same -> refused.put(key, withService(total(same))));
    if (!key.port().isEmpty() && !passed.isEmpty()) {
      portAddresses.add(key.address());
      portTargets.add(key.target());
      portTargets.addAll(translations.backs(key.target()));
    }
  }

  private static Collection<List<ObservedConnection>> parts(
      Stream<ObservedConnection> sums, Function<ObservedConnection, Object> by) {
    return sums.collect(Collectors.groupingBy(by)).values();
  }

  private static ObservedConnection lastStep(List<ObservedConnection> sums) {
    var line =
        parts(sums.stream(), sum -> List.of(sum.getCause(), sum.getNetwork())).stream()
            .map(Conversations::total)
            .max(
                Comparator.comparingInt(ConnectionFilter::step)
                    .thenComparing(MOST_FIRST.reversed()))
            .orElseThrow();
    // A later step without a rule says less than an earlier one with a rule.
    return sums.stream()
        .filter(sum -> sum.hasRow() && !line.hasRow())
        .max(Comparator.comparingLong(ConnectionFilter::lastMillis))
        .map(sum -> line.toBuilder().setRow(sum.getRow()).setReason(sum.getReason()).build())
        .orElse(line);
  }

  private static ObservedConnection total(List<ObservedConnection> sums) {
    return sums.stream().reduce(ConnectionFilter::sum).orElseThrow();
  }

  /** Services may share an address, which then has no name by itself. */
  private ObservedConnection withService(ObservedConnection line) {
    return translations
        .service(Target.of(line))
        .filter(row -> !line.getDestination().hasRow())
        .map(row -> line.toBuilder().setDestination(line.getDestination().toBuilder().setRow(row)))
        .map(ObservedConnection.Builder::build)
        .orElse(line);
  }

  /** Whether an end is the port of a VM or pod. */
  public static boolean isPort(ConnectionEnd end) {
    return end.getRow().getKind().equals(LogicalSwitchPort.getDescriptor().getName());
  }

  /** The lines that at least one step has accepted, the most frequent first. */
  public List<ObservedConnection> accepted() {
    return accepted.values().stream().sorted(MOST_FIRST).toList();
  }

  /** One line for each cause of a drop or rejection, the most frequent first. */
  public List<ObservedConnection> refused() {
    return refused.values().stream()
        .filter(line -> line.getVerdict() != Verdict.WAITING)
        .sorted(MOST_FIRST)
        .toList();
  }

  /** The refusals that the last connections of an accepted line have met. */
  public Stream<ObservedConnection> refusals(ObservedConnection line) {
    long last = ConnectionFilter.lastMillis(line) - ConnectionFilter.SAME_PACKET;
    return refused.get(Key.of(line)).stream()
        .filter(other -> other.getVerdict() != Verdict.WAITING)
        .filter(other -> ConnectionFilter.lastMillis(other) >= last);
  }

  /** Whether connections of a refused line have been accepted since, and none was refused. */
  public boolean isRepaired(ObservedConnection line) {
    long last = ConnectionFilter.lastMillis(line) + ConnectionFilter.SAME_PACKET;
    return accepted.get(Key.of(line)).stream()
        .anyMatch(
            later ->
                ConnectionFilter.lastMillis(later) > last && refusals(later).findAny().isEmpty());
  }

  /** Whether the line looks like a part of a scan. */
  public boolean isScan(ObservedConnection line) {
    var fronts = fronts(line);
    return scans.contains(Key.of(line))
        || (!fronts.isEmpty() && fronts.stream().map(Key::of).allMatch(scans::contains));
  }

  /**
   * Whether the line shows the connections of a port again, with another source address or beyond
   * the switches that know its name.
   */
  public boolean isCopy(ObservedConnection line) {
    var source = line.getSource();
    return !isPort(source)
        && portTargets.contains(Target.of(line))
        && (source.hasRow()
            || portAddresses.contains(source.getAddress())
            || translations.isExternal(source.getAddress()));
  }

  /** The lines by which the same source has addressed a service or floating IP of the target. */
  public List<ObservedConnection> fronts(ObservedConnection line) {
    return lines(line, translations.fronts(Target.of(line)));
  }

  /** The opposite of {@link #fronts}. */
  public List<ObservedConnection> backs(ObservedConnection line) {
    return lines(line, translations.backs(Target.of(line)));
  }

  private List<ObservedConnection> lines(ObservedConnection line, List<Target> targets) {
    var key = Key.of(line);
    return targets.stream().flatMap(target -> accepted.get(key.to(target)).stream()).toList();
  }

  /** Whether the line's fronts account for all its connections, so that none was direct. */
  public boolean isIndirect(ObservedConnection line) {
    var fronts = fronts(line);
    var backs = fronts.stream().flatMap(front -> backs(front).stream()).distinct().toList();
    return !fronts.isEmpty()
        && packets(backs.stream())
            <= packets(
                Stream.concat(
                        fronts.stream(), backs.stream().flatMap(back -> fronts(back).stream()))
                    .distinct());
  }

  private static long packets(Stream<ObservedConnection> lines) {
    return lines.mapToLong(ObservedConnection::getPackets).sum();
  }

  /**
   * The targets by which a sender outside may have reached that of a line, the likeliest first. It
   * is only one if the sample is from before the translation.
   */
  public List<Target> targetsOutside(ObservedConnection line) {
    var own = Target.of(line);
    boolean shown = !fronts(line).isEmpty();
    return Stream.concat(shown ? Stream.of() : translations.fronts(own).stream(), Stream.of(own))
        .toList();
  }

  /**
   * The accepted connections as their senders open them, the most frequent first and scans last.
   */
  public List<ObservedConnection> opened() {
    return accepted().stream()
        .filter(line -> !isCopy(line) && !isIndirect(line))
        .sorted(Comparator.comparing(this::isScan))
        .toList();
  }
}
