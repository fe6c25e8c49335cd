package io.heddle.model.analysis;

import io.heddle.v1.ExamplePacket;
import io.heddle.v1.GuardResult;
import java.util.ArrayList;
import java.util.List;

/** The results of guards in words, for refusals and for the output of commands. */
public final class GuardText {
  private GuardText() {}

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

  /** Adds the verdict, its reason, its assumptions and its example. */
  public static void add(String start, GuardResult guard, List<String> lines) {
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

  /** Adds the command that traces the example, if there is one. */
  public static void addExample(ExamplePacket example, List<String> lines) {
    if (!example.getPacket().isEmpty()) {
      lines.add("  " + command(example));
    }
  }
}
