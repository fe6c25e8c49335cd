package io.heddle.northbound.view;

import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.ObservedConnection.Verdict;
import io.heddle.v1.Sampling;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Observed connections as text. */
public final class ConnectionsView {
  /** The words for verdicts in options. */
  public static final String VERDICTS = "accepted, dropped, rejected, waiting or refused";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneId.systemDefault());

  private ConnectionsView() {}

  /**
   * Reads a verdict; "refused" means all but accepted.
   *
   * @throws IllegalArgumentException if the word is none of {@link #VERDICTS}
   */
  public static List<Verdict> verdicts(String word) {
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "" -> List.of();
      case "accepted" -> List.of(Verdict.ACCEPTED);
      case "dropped" -> List.of(Verdict.DROPPED);
      case "rejected" -> List.of(Verdict.REJECTED);
      case "waiting" -> List.of(Verdict.WAITING);
      case "refused" -> List.of(Verdict.DROPPED, Verdict.REJECTED, Verdict.WAITING);
      default -> throw new IllegalArgumentException("the verdict must be " + VERDICTS);
    };
  }

  /** A table with the newest connection last, and the state of sampling. */
  public static String text(ConnectionReport report) {
    var table =
        new TextTable("LAST", "VERDICT", "SOURCE", "DESTINATION", "SERVICE", "PACKETS", "WHY");
    for (int i = report.getConnectionsCount() - 1; i >= 0; i--) {
      table.add(cells(report.getConnections(i)));
    }
    return (report.getConnectionsCount() == 0 ? "No connections.\n" : table.text())
        + (report.getTruncated() ? "Older connections are left out; use filters or --limit.\n" : "")
        + SafeText.oneLine(sampling(report))
        + "\n";
  }

  /** One connection in a line that needs no heading. */
  public static String line(ObservedConnection connection) {
    return SafeText.oneLine(
        "%s %-8s %s > %s %s packets=%s %s".formatted((Object[]) cells(connection)));
  }

  /** The sampling rate and all that is missing, in one line. */
  public static String sampling(ConnectionReport report) {
    var sampling = report.getSampling();
    if (!isOn(report)) {
      return "Nothing is observed; begin with: heddlectl observe --start [--switch NAME]";
    }
    return "Observing %s: 1 in %d new connections and drops, at most %d per second and meter. %s"
        .formatted(
            sampling.getEverywhere()
                ? "the whole network"
                : sampling.getSwitches() + (sampling.getSwitches() == 1 ? " switch" : " switches"),
            sampling.getOneIn(),
            sampling.getRate(),
            losses(report));
  }

  /** What is missing in a report. */
  public static String losses(ConnectionReport report) {
    var sampling = report.getSampling();
    var missing =
        Stream.of(
                count(
                    sampling.getOverRate(),
                    "packets were not sampled, because they exceeded that rate"),
                count(sampling.getLost(), "samples were lost between the hosts and the controller"),
                count(
                    sampling.getEvicted(),
                    "old connections were forgotten, because the table was full"))
            .flatMap(Optional::stream)
            .collect(Collectors.joining("; "));
    return "%s.%s%s"
        .formatted(
            missing.isEmpty() ? "No sample is missing" : missing,
            caution(sampling),
            report.getSilentMembersCount() == 0
                ? ""
                : " No answer from " + String.join(", ", report.getSilentMembersList()) + ".");
  }

  private static Optional<String> count(long number, String what) {
    return Optional.of(number + " " + what).filter(_ -> number != 0);
  }

  private static String caution(Sampling sampling) {
    if (sampling.getRecords() == 0) {
      return " No sample has arrived yet; hosts must reach the UDP port ipfix.port (4739).";
    }
    return sampling.getOneIn() > 1 || sampling.getOverRate() + sampling.getLost() > 0
        ? " An accepted connection may have been dropped later without a sample."
        : "";
  }

  public static boolean isOn(ConnectionReport report) {
    return report.getSampling().getEverywhere() || report.getSampling().getSwitches() > 0;
  }

  private static String[] cells(ObservedConnection connection) {
    var row =
        connection.getRow().equals(connection.getNetwork()) ? "" : connection.getRow().getName();
    var network = connection.getNetwork().getName();
    return new String[] {
      TIME.format(Instant.ofEpochSecond(connection.getLast().getSeconds())),
      connection.getVerdict().name().toLowerCase(Locale.ROOT),
      end(connection.getSource()),
      end(connection.getDestination()),
      connection.getProtocol() + (connection.getPort() == 0 ? "" : "/" + connection.getPort()),
      Long.toUnsignedString(connection.getPackets()),
      connection.getReason()
          + (row.isEmpty() ? "" : ": " + row)
          + (network.isEmpty() ? " (" : " (in " + network + " ")
          + ("on " + connection.getHost() + ")")
    };
  }

  static String end(ConnectionEnd end) {
    var name = end.hasRow() ? end.getRow().getName() : end.getInterface();
    if (name.isEmpty() || end.getAddress().isEmpty()) {
      return name.isEmpty() && end.getAddress().isEmpty() ? "-" : name + end.getAddress();
    }
    return name + " (" + end.getAddress() + ")";
  }
}
