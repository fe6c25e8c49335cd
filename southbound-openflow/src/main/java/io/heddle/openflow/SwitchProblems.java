package io.heddle.openflow;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.openflow.message.SwitchError;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Problems of one chassis' switch, worded for operators. */
final class SwitchProblems {
  /** Functions that some switches lack, with the consequence. */
  enum MissingFunction {
    ZONE_FLUSH(
        "connections of removed ports can affect new ports, because it does not delete them"),
    CONNECTION_FLUSH(
        "UDP clients, and those of load balancers with ct_flush, keep former back ends and NAT rules,"
            + " because it does not delete their connections (Open vSwitch does since 3.1)"),
    METERS(
        "the packets that it sends to Heddle and those of Qos rows are not limited, and its"
            + " connections are not observed"),
    PACKET_INS("it cannot send packets to Heddle");

    private final String consequence;

    MissingFunction(String consequence) {
      this.consequence = consequence;
    }
  }

  private final Supplier<String> chassis;
  private Optional<String> lastError = Optional.empty();
  private Optional<Problem> obstacle = Optional.empty();
  private final Set<String> handicaps = new LinkedHashSet<>();
  private final Map<Integer, Problem> fullZones = new TreeMap<>();

  /**
   * @param chassis returns the chassis' name
   */
  SwitchProblems(Supplier<String> chassis) {
    this.chassis = chassis;
  }

  Optional<String> lastError() {
    return lastError;
  }

  /** Records a past error. */
  void noted(String error) {
    lastError = Optional.of(error);
  }

  /** Records a problem that prevents all changes until {@link #unblocked}. */
  void blocked(String obstacle, String error) {
    lastError = Optional.of(error);
    this.obstacle = Optional.of(problem(Impact.OUTAGE, obstacle));
  }

  void blocked(String why) {
    blocked(why, why);
  }

  void unblocked() {
    obstacle = Optional.empty();
  }

  /**
   * Records a missing function, because of which the switch refused a request. The problem lasts as
   * long as the connection.
   *
   * @return whether the problem is new
   */
  boolean lacks(MissingFunction function, SwitchError error) {
    return lacks(function, "it answered " + error + "; update Open vSwitch");
  }

  /** Records a missing function, the reason and the remedy. */
  boolean lacks(MissingFunction function, String why) {
    var message = function.consequence + ": " + why;
    lastError = Optional.of(message);
    return handicaps.add(message);
  }

  /** Returns whether this is news. */
  boolean dropsAnswers(boolean drops) {
    var message =
        "it drops DNS packets of a port that exceeds its rate, which \"heddlectl top\" shows; let this client of a DomainSet cache its answers";
    return drops ? handicaps.add(message) : handicaps.remove(message);
  }

  /** Records the conntrack zones that have no room; returns whether this is news. */
  boolean fullZones(Set<Integer> zones, Function<Integer, Problem> describe) {
    boolean news = !zones.equals(fullZones.keySet());
    fullZones.keySet().retainAll(zones);
    zones.forEach(zone -> fullZones.computeIfAbsent(zone, describe));
    return news;
  }

  /** All current problems, including those of refused flows. */
  List<Problem> problems(List<Problem> refused) {
    var problems = new ArrayList<Problem>();
    obstacle.ifPresent(problems::add);
    handicaps.forEach(why -> problems.add(problem(Impact.DEGRADED, why)));
    problems.addAll(fullZones.values());
    problems.addAll(refused);
    return problems;
  }

  private Problem problem(Impact impact, String message) {
    return new Problem(impact, "Chassis", chassis.get(), message);
  }
}
