package io.heddle.northbound.view;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.heddle.model.analysis.GuardText;
import io.heddle.v1.AccessReport;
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
      GuardText.addExample(change.getExample(), lines);
    }
    if (report.getTruncated()) {
      lines.add("The list ends at its limit; more access may change.");
    }
    for (var guard : report.getGuardsList()) {
      GuardText.add(guard.getRefuses() ? "Refused: guard " : "Warning: guard ", guard, lines);
    }
    return lines;
  }

  /** The result of each guard, followed by the ACLs that can never match. */
  public static List<String> lines(Verification verification) {
    var lines = new ArrayList<String>();
    verification.getGuardsList().forEach(guard -> GuardText.add("Guard ", guard, lines));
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
}
