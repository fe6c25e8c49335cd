package io.heddle.northbound.client.doctor;

import io.heddle.v1.api.ProblemMessage;
import java.util.Locale;

/** The checks of {@code heddlectl doctor}, in the order of its output. */
enum Check {
  MAJORITY,
  TLS,
  CLOCKS,
  DISK,
  BACKUPS,
  HEAP,
  VERSIONS,
  HOSTS,
  FLOWS,
  KERNEL,
  MTU,
  TUNNELS,
  LEASES,
  PROBLEMS;

  /** Returns the check that lists a problem. Problems have no codes, so their words decide. */
  static Check of(ProblemMessage problem) {
    var text = problem.getMessage();
    if (text.contains("ovn-encap-mtu") || text.contains("underlay MTU")) {
      return MTU;
    }
    return switch (problem.getKind()) {
      case "TLS" -> TLS;
      case "Backup" -> BACKUPS;
      case "Heap" -> HEAP;
      case "Chassis" -> text.contains("passes the tunnel") ? TUNNELS : HOSTS;
      case "Controller" ->
          text.startsWith("TLS") ? TLS : text.contains("the disk is full") ? DISK : MAJORITY;
      default -> PROBLEMS;
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
