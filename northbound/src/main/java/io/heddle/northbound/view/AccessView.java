package io.heddle.northbound.view;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.heddle.v1.AccessReport;
import io.heddle.v1.ExamplePacket;
import io.heddle.v1.GuardResult;
import io.heddle.v1.Verification;
import java.util.ArrayList;
import java.util.List;

/** The results of the analysis of all packets, as lines of text. */
public final class AccessView {
  private AccessView() {}

  /** One sentence for each change of access and each guard, each followed by its example. */
  public static List<String> lines(AccessReport report) {
    var lines = new ArrayList<String>();
    for (var change : report.getChangesList()) {
      lines.add(change.getSentence());
      addExample(change.getExample(), lines);
    }
    if (report.getTruncated()) {
      lines.add("The list ends at its limit; more access may change.");
    }
    for (var guard : report.getGuardsList()) {
      add(guard.getRefuses() ? "Refused: guard " : "Warning: guard ", guard, lines);
    }
    return lines;
  }

  /** The result of each guard, followed by the ACLs that can never match. */
  public static List<String> lines(Verification verification) {
    var lines = new ArrayList<String>();
    verification.getGuardsList().forEach(guard -> add("Guard ", guard, lines));
    if (verification.getGuardsCount() == 0) {
      lines.add("There are no guards.");
    }
    for (var unused : verification.getUnusedAclsList()) {
      lines.add("ACL " + unused.getAcl() + " can never match: " + unused.getReason());
    }
    if (verification.getTruncated()) {
      lines.add("The list ends at its limit; more ACLs may never match.");
    }
    return lines;
  }

  /** The same as one line of JSON. */
  public static String json(Verification verification) {
    try {
      return JsonFormat.printer()
          .preservingProtoFieldNames()
          .alwaysPrintFieldsWithNoPresence()
          .omittingInsignificantWhitespace()
          .print(verification);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a verification contains no Any", e);
    }
  }

  /** Whether all guards hold. */
  public static boolean holds(Verification verification) {
    return verification.getGuardsList().stream()
        .allMatch(guard -> guard.getVerdict() == GuardResult.Verdict.HOLDS);
  }

  /** The result of a guard in one line, with its example. */
  public static String sentence(GuardResult guard) {
    var lines = new ArrayList<String>();
    add("guard ", guard, lines);
    return String.join("; ", lines.stream().map(String::strip).toList());
  }

  /** The verdict as the end of a sentence about the guard. */
  private static String verdict(GuardResult guard) {
    return switch (guard.getVerdict()) {
      case HOLDS -> "holds";
      case BROKEN -> "is broken";
      default -> "is not decided";
    };
  }

  /** The command that traces an example. */
  public static String command(ExamplePacket example) {
    var port = example.getPort();
    var quoted = port.matches("\\w[\\w.:@-]*") ? port : "'" + port.replace("'", "'\\''") + "'";
    return "heddlectl trace " + quoted + " --packet '" + example.getPacket() + "'";
  }

  private static void add(String start, GuardResult guard, List<String> lines) {
    lines.add(start + guard.getGuard() + " " + verdict(guard) + ": " + guard.getStatement());
    if (!guard.getReason().isEmpty()) {
      lines.add("  " + guard.getReason());
    }
    if (guard.getAssumptionsCount() > 0) {
      var assumed = String.join("; ", guard.getAssumptionsList());
      lines.add(start + guard.getGuard() + " assumes: " + assumed);
    }
    addExample(guard.getExample(), lines);
  }

  private static void addExample(ExamplePacket example, List<String> lines) {
    if (!example.getPacket().isEmpty()) {
      lines.add("  " + command(example));
    }
  }
}
