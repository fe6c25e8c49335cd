package io.heddle.it.oracle;

import io.heddle.model.ovn.OvnReason;
import io.heddle.packets.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Matches the differences in a packet file with the reasons in its comments, line by line. */
final class Reasons {
  private final String file;
  private final List<String> faults = new ArrayList<>();
  private final List<String> excused = new ArrayList<>();
  private Optional<OvnReason> current = Optional.empty();
  private int line;
  private boolean used;

  Reasons(String file) {
    this.file = file;
  }

  /** Takes the next line. A comment or an empty line ends the reason above it. */
  void read(Script.Entry entry) {
    var next = OvnReason.parse(entry.line());
    if (coversRest()) {
      next.ifPresent(reason -> fault(entry.number(), "an earlier reason covers the whole rest"));
    } else if (entry.command().isEmpty()) {
      end();
      current = next;
      line = entry.number();
      used = false;
    }
  }

  /** Whether the rest of the file needs no playing. */
  boolean isExcused() {
    return coversRest() && (used || current.orElseThrow().kind() == OvnReason.Kind.CHANCE);
  }

  /** OVN has treated the packet of this line differently. */
  void differs(Script.Entry entry, String difference) {
    used = true;
    if (current.isEmpty()) {
      fault(entry.number(), "no reason for a difference: " + entry.line() + "\n" + difference);
    }
    keep(entry, difference.lines().filter(Exchange::isResult).toList());
  }

  /** OVN cannot be given this line or those after it. */
  void stops(Script.Entry entry, String why) {
    used = true;
    keep(entry, List.of("  OVN stops here"));
    if (!coversRest()) {
      fault(entry.number(), why + "; this needs \"# ovn from here: KIND: reason\"");
    }
  }

  /** Returns the differences without a reason and the reasons without a difference. */
  List<String> finish() {
    end();
    return List.copyOf(faults);
  }

  /** Returns each command at which a deliberate difference showed, followed by that difference. */
  List<String> excused() {
    return List.copyOf(excused);
  }

  private void keep(Script.Entry entry, List<String> results) {
    if (current.filter(reason -> reason.kind() == OvnReason.Kind.DELIBERATE).isPresent()) {
      excused.add(entry.line());
      excused.addAll(results);
    }
  }

  private boolean coversRest() {
    return current.filter(OvnReason::toEnd).isPresent();
  }

  private void end() {
    if (!used && current.filter(reason -> reason.kind() != OvnReason.Kind.CHANCE).isPresent()) {
      fault(line, "the reason covers no difference; remove it");
    }
  }

  private void fault(int number, String text) {
    faults.add(file + ":" + number + ": " + text);
  }
}
