package io.heddle.northbound.view;

import io.heddle.model.net.Quoted;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.MemberActivity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** The command {@code bgp}: sessions, and announced or received routes. */
public final class BgpView {
  /** What the command lists. */
  public enum Subject {
    PEERS,
    ANNOUNCED,
    LEARNED;

    /**
     * @throws IllegalArgumentException if the word names none
     */
    public static Subject of(String word) {
      return Arrays.stream(values())
          .filter(subject -> subject.name().equalsIgnoreCase(word))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      Quoted.of(word) + " is none of peers, announced and learned"));
    }
  }

  private BgpView() {}

  /** One line for each session of each member. */
  public static String sessions(List<MemberActivity> members) {
    var table =
        new TextTable(
            "PEER",
            "ADDRESS",
            "AS",
            "MEMBER",
            "STATE",
            "SINCE",
            "ANNOUNCED",
            "RECEIVED",
            "CAPABILITIES");
    var errors = new StringBuilder();
    for (var member : members) {
      for (var session : member.getBgpSessionsList()) {
        table.add(
            session.getPeer(),
            session.getAddress(),
            Integer.toUnsignedString(session.getPeerAs()),
            member.getMember(),
            session.getState(),
            Instant.ofEpochSecond(session.getSince().getSeconds()).toString(),
            Integer.toUnsignedString(session.getAnnounced()),
            Integer.toUnsignedString(session.getReceived()),
            String.join(", ", session.getCapabilitiesList()));
        if (!session.getLastError().isEmpty()) {
          errors.append(
              "Last error of %s at %s: %s\n"
                  .formatted(session.getPeer(), member.getMember(), session.getLastError()));
        }
      }
    }
    return table.textUnlessEmpty() + SafeText.lines(errors.toString());
  }

  /** One line for each next hop. */
  public static String paths(BgpPaths paths, Subject subject) {
    boolean own = subject == Subject.ANNOUNCED;
    var table =
        own
            ? new TextTable("VRF", "NETWORK", "NEXT HOP", "MED", "COMMUNITIES", "SOURCE", "PEERS")
            : new TextTable(
                "VRF",
                "NETWORK",
                "NEXT HOP",
                "MED",
                "COMMUNITIES",
                "PREFERENCE",
                "AS PATH",
                "PEER",
                "USED BY");
    for (var path : paths.getPathsList()) {
      var cells =
          new ArrayList<>(
              List.of(
                  path.getVrf(),
                  path.getDestination(),
                  path.getNextHop(),
                  Integer.toUnsignedString(path.getMetric()),
                  String.join(" ", path.getCommunitiesList())));
      if (own) {
        cells.addAll(List.of(path.getSource(), names(path.getPeersList())));
      } else {
        cells.add(
            path.hasLocalPreference() ? Integer.toUnsignedString(path.getLocalPreference()) : "");
        cells.add(
            path.getAsPathList().stream()
                .map(Integer::toUnsignedString)
                .collect(Collectors.joining(" ")));
        var users = new ArrayList<>(path.getRoutersList());
        users.addAll(path.getSwitchesList());
        cells.addAll(List.of(names(path.getPeersList()), names(users)));
      }
      table.add(cells);
    }
    return table.textUnlessEmpty() + rest(paths);
  }

  /** A line about the destinations that are not listed; empty if there are none. */
  public static String rest(BgpPaths paths) {
    return paths.getListed() == paths.getDestinations()
        ? ""
        : "These are the first %d of %d destinations; name a network, or raise --limit.\n"
            .formatted(paths.getListed(), paths.getDestinations());
  }

  private static String names(List<String> names) {
    return names.isEmpty() ? "-" : String.join(", ", names);
  }
}
