package io.heddle.analysis.capture;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.analysis.capture.Journeys.Journey;
import io.heddle.analysis.capture.Point.Kind;
import io.heddle.analysis.explain.Question;
import io.heddle.v1.CapturePoint;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.CaptureResult;
import io.heddle.v1.CaptureResult.Outcome;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says where packets are lost. It claims a loss only on evidence: the packets have entered a tunnel
 * or physical network with a watched far end, or the flows end them where they were last seen.
 */
final class Verdict {
  /** No network is narrower (RFC 791), so smaller packets say nothing about an MTU. */
  private static final int SMALL = 576;

  private final CaptureRequest request;
  private final List<Journey> journeys;
  private final Optional<String> doubt;

  /** The packets of one direction that were last seen at the point where most of them were. */
  private final List<Journey> stranded;

  /**
   * What else is known about the capture.
   *
   * @param unnoticed see {@link Completeness#unnoticed}
   * @param refused the packets that the ACL of the prediction has counted
   */
  record Evidence(List<String> incomplete, long unnoticed, Prediction prediction, long refused) {}

  /**
   * @param doubt see {@link Journeys#doubt}
   */
  Verdict(CaptureRequest request, List<Journey> journeys, Optional<String> doubt) {
    this.request = request;
    this.doubt = doubt;
    this.journeys = journeys;
    var missing = journeys.stream().filter(journey -> !journey.arrived()).toList();
    this.stranded =
        missing.stream()
            .collect(Collectors.groupingBy(Verdict::place, LinkedHashMap::new, Collectors.toList()))
            .values()
            .stream()
            .max(Comparator.comparingInt(List::size))
            .orElse(List.of());
  }

  private static Map.Entry<Boolean, Point> place(Journey journey) {
    return Map.entry(journey.sent().reply(), journey.points().getLast());
  }

  /** Whether the stranded packets are replies. */
  boolean isAboutReplies() {
    return !stranded.isEmpty() && stranded.getFirst().sent().reply();
  }

  /** The trace that would explain the stranded packets. It takes the smallest one. */
  Optional<Question> question() {
    return stranded.stream()
        .map(Journey::sent)
        .min(Comparator.comparingInt(Journeys.Sent::size))
        .flatMap(
            lost ->
                lost.protocol()
                    .flatMap(
                        protocol ->
                            requestOf(lost)
                                .map(
                                    asked ->
                                        new Question(
                                            request.getFrom(),
                                            asked.server().toString(),
                                            protocol,
                                            asked.port(),
                                            lost.size() > SMALL
                                                ? Math.min(lost.size(), Question.LONGEST)
                                                : 0))));
  }

  private Optional<Journeys.Sent> requestOf(Journeys.Sent packet) {
    return packet.reply()
        ? direction(false).stream()
            .map(Journey::sent)
            .filter(sent -> sent.protocol().equals(packet.protocol()))
            .filter(sent -> sent.server().bits() == packet.server().bits())
            .findFirst()
        : Optional.of(packet);
  }

  private List<Journey> direction(boolean replies) {
    return journeys.stream().filter(journey -> journey.sent().reply() == replies).toList();
  }

  CaptureResult result(Evidence evidence) {
    var result = judge(evidence);
    for (boolean replies : List.of(false, true)) {
      rows(replies)
          .forEachEntry(
              (point, packets) ->
                  result
                      .addPointsBuilder()
                      .setReply(replies)
                      .setHost(point.host())
                      .setPoint(point.label())
                      .setPackets(packets)
                      .setLeaves(point.kind().leavesHost())
                      .setIncomplete(evidence.incomplete().contains(point.host())));
    }
    if (result.getOutcome() == Outcome.LOST
        && stranded.size() == passing(last()).size()
        && last().kind() == Kind.TO_TUNNEL) {
      addUnreached(result);
    }
    return result.build();
  }

  /** A tunnel that loses everything has no copies at its other end. */
  private void addUnreached(CaptureResult.Builder result) {
    var row =
        CapturePoint.newBuilder()
            .setReply(isAboutReplies())
            .setHost(last().subject())
            .setPoint("out of the tunnel from " + last().host());
    result.addPoints(
        isAboutReplies() ? result.getPointsCount() : rows(false).elementSet().size(), row);
  }

  /** The points in the order of their ways, with their packets. */
  private Multiset<Point> rows(boolean replies) {
    var positions = new LinkedHashMap<Point, Integer>();
    var counts = HashMultiset.<Point>create();
    for (var journey : direction(replies)) {
      counts.addAll(Set.copyOf(journey.points()));
      for (int i = 0; i < journey.points().size(); i++) {
        positions.merge(journey.points().get(i), i, Math::max);
      }
    }
    var rows = LinkedHashMultiset.<Point>create();
    positions.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .forEach(point -> rows.add(point.getKey(), counts.count(point.getKey())));
    return rows;
  }

  private CaptureResult.Builder judge(Evidence evidence) {
    var requests = direction(false);
    var replies = direction(true);
    if (!evidence.incomplete().isEmpty()) {
      return say(Outcome.UNKNOWN, "unknown: " + missing(evidence.incomplete()));
    } else if (!stranded.isEmpty()) {
      return strand(evidence);
    }
    long asked = requests.stream().filter(one -> one.sent().asks()).count();
    long answered = replies.stream().filter(one -> one.sent().answers()).count();
    // The answer to the last one may come after the end.
    boolean unanswered = replies.isEmpty() || answered < asked - 1;
    if (doubt.isPresent() && (requests.isEmpty() || unanswered)) {
      return say(Outcome.UNKNOWN, "unknown: " + doubt.get());
    } else if (requests.isEmpty()) {
      return say(
          Outcome.SILENT,
          "no packet for %s left %s; start ping or the application there, and repeat"
              .formatted(request.getTo(), request.getFrom()));
    }
    var end = requests.getFirst().points().getLast();
    boolean outside = end.kind() == Kind.TO_NETWORK;
    var arrived =
        "%s, and all %s"
            .formatted(
                left(false),
                outside
                    ? "left %s %s".formatted(end.host(), end.label())
                    : "reached " + request.getTo());
    if (!unanswered) {
      return say(
          Outcome.COMPLETE,
          "%s; %s came back".formatted(arrived, count(replies.size(), "reply", "replies")));
    }
    var lack =
        replies.isEmpty()
            ? (outside ? "no reply came from there" : end.subject() + " sent no reply")
            : "only %d of %d pings and new connections got an answer".formatted(answered, asked);
    var remedy =
        outside
            ? "the uplink of %s, that network, and %s".formatted(end.host(), request.getTo())
            : "its server, firewall, address and default gateway";
    return say(Outcome.UNANSWERED, "%s, but %s: check %s".formatted(arrived, lack, remedy));
  }

  /** The cause of an unknown result. */
  static String missing(List<String> hosts) {
    return "copies from %s are missing; narrow the capture, and check that the host is connected"
        .formatted(String.join(", ", hosts));
  }

  private CaptureResult.Builder strand(Evidence evidence) {
    var last = last();
    var predicted = evidence.prediction().points();
    boolean watched =
        Stream.concat(Stream.of(predicted), passing(last).stream().map(Journey::points))
            .anyMatch(way -> continues(way, last));
    boolean certain = stranded.stream().anyMatch(one -> one.sent().size() > evidence.unnoticed());
    var obstacle =
        evidence
            .prediction()
            .obstacle()
            .filter(
                _ ->
                    !predicted.isEmpty()
                        && predicted.getLast().equals(last)
                        && !last.kind().leavesHost())
            .filter(
                _ ->
                    evidence.prediction().acl().isEmpty()
                        || (evidence.refused() > 0 && isOpenedByTheClient()));
    int passed = passing(last).size() - stranded.size();
    var left = left(isAboutReplies());
    if (certain && watched && last.kind() == Kind.TO_TUNNEL) {
      return say(
          Outcome.LOST,
          "%s, and %d reached %s: they are lost in the tunnel from %s%s%s"
              .formatted(left, passed, last.subject(), last.host(), sizes(), elsewhere()));
    } else if (certain && watched) {
      return say(
          Outcome.LOST,
          "%s, and %s lost after leaving %s %s%s%s"
              .formatted(
                  left,
                  count(stranded.size(), "of them is", "of them are"),
                  last.host(),
                  last.label(),
                  sizes(),
                  elsewhere()));
    } else if (certain && obstacle.isPresent()) {
      return say(
          Outcome.LOST,
          "%s, and %s lost on %s: %s%s"
              .formatted(
                  left,
                  count(stranded.size(), "of them is", "of them are"),
                  last.host(),
                  obstacle.get(),
                  elsewhere()));
    }
    return say(
        Outcome.UNKNOWN,
        "unknown: %s, and %d of them were last seen on %s (%s); a rate limit or connection tracking may have dropped them, or they took another way%s"
            .formatted(
                left,
                stranded.size(),
                last.host(),
                last.label(),
                request.getPort() == 0 && !request.getProtocol().equals("icmp")
                    ? "; name the protocol and the port"
                    : ""));
  }

  /** Whether a way leads from the exit of one host to the entrance of the next one. */
  private static boolean continues(List<Point> way, Point exit) {
    int next = way.indexOf(exit) + 1;
    return next > 0 && next < way.size() && way.get(next).follows(exit);
  }

  /** A trace says nothing about the ACLs for a connection that the other end has opened. */
  private boolean isOpenedByTheClient() {
    return request.getPort() != 0
        || direction(true).isEmpty()
        || requestOf(stranded.getFirst().sent()).filter(Journeys.Sent::asks).isPresent();
  }

  private Point last() {
    return stranded.getFirst().points().getLast();
  }

  private List<Journey> passing(Point point) {
    return direction(isAboutReplies()).stream()
        .filter(one -> one.points().contains(point))
        .toList();
  }

  /** A remark if the lost packets are exactly the large ones. */
  private String sizes() {
    int smallest = stranded.stream().mapToInt(one -> one.sent().size()).min().orElseThrow();
    var passed =
        passing(last()).stream()
            .filter(one -> !one.points().getLast().equals(last()))
            .mapToInt(one -> one.sent().size())
            .max();
    return smallest > SMALL && passed.orElse(0) < smallest
        ? "; each has %d bytes or more, so check the MTU between the hosts".formatted(smallest)
        : "";
  }

  private String elsewhere() {
    long others = journeys.stream().filter(one -> !one.arrived()).count() - stranded.size();
    return others == 0 ? "" : "; the table shows %d more that did not arrive".formatted(others);
  }

  private String left(boolean replies) {
    int packets = direction(replies).size();
    var from = replies ? request.getTo() : request.getFrom();
    boolean outside = direction(replies).getFirst().points().getFirst().kind() == Kind.FROM_NETWORK;
    return "%s %s %s"
        .formatted(
            replies ? count(packets, "reply", "replies") : count(packets, "packet", "packets"),
            outside ? "came from" : "left",
            from);
  }

  static String count(long number, String one, String many) {
    return number + " " + (number == 1 ? one : many);
  }

  private static CaptureResult.Builder say(Outcome outcome, String sentence) {
    return CaptureResult.newBuilder().setOutcome(outcome).setVerdict(sentence);
  }
}
