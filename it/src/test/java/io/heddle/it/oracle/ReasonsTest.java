package io.heddle.it.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.packet.Packet;
import io.heddle.model.ovn.OvnReason;
import io.heddle.packets.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The comparison with OVN finds differences, and only a reason excuses them. */
class ReasonsTest {
  private static final String REASON = "# ovn: fault: why";
  private static final String REST = "# ovn from here: newer: why";

  @Test
  void reasonCoversSendsUpToCommentOrEmptyLine() {
    assertEquals(List.of(), faults(REASON, "differs", "agrees", "differs"));
    assertEquals(List.of(4), faults(REASON, "differs", "# more", "differs"));
    assertEquals(List.of(4), faults(REASON, "differs", "", "differs"));
    assertEquals(List.of(1), faults("differs", REASON, "differs"));
  }

  @Test
  void reasonNeedsDifferenceUnlessItIsChance() {
    assertEquals(List.of(1), faults(REASON, "agrees", REASON, "differs"));
    assertEquals(List.of(1), faults(REST, "agrees"));
    assertEquals(List.of(), faults("# ovn: chance: why", "agrees"));
  }

  @Test
  void onlyReasonForTheRestCoversStop() {
    assertEquals(List.of(), faults(REST, "agrees", "# more", "stops"));
    assertEquals(List.of(2), faults(REASON, "stops"));
    assertEquals(List.of(3), faults(REST, "differs", REASON, "differs"));
  }

  @Test
  void misspeltReasonIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> OvnReason.parse("# ovn: maybe: why"));
    assertThrows(IllegalArgumentException.class, () -> OvnReason.parse("# OVN: fault"));
  }

  @Test
  void eachGeneralRuleHasReason() throws IOException {
    var lines = Files.readAllLines(Path.of("src/test/resources/oracle/general-rules.txt"));
    assertEquals(
        Stream.of(GeneralRule.values()).map(GeneralRule::name).toList(),
        IntStream.range(1, lines.size())
            .filter(i -> OvnReason.parse(lines.get(i - 1)).isPresent())
            .mapToObj(lines::get)
            .toList());
  }

  @Test
  void onlyGeneratedRepliesAreComparedByMeaning() {
    var sent = "eth 0a:01 > 0e:01 ip 10.0.0.1 > 10.0.1.2 udp 1 > 2";
    var error =
        "hv1 a: eth 0e:01 > 0a:01 ip 10.0.0.9 > 10.0.0.1 ttl %d icmp type 3 code 4 data 0000%s"
            + "4500001c00000000401100000a0000010a0001020001000200080000";
    var heddle = List.of(error.formatted(63, "0514"), "hv1 to controller ICMPV4: " + sent);
    assertEquals(Optional.empty(), difference(sent, heddle, error.formatted(254, "0514")));
    assertTrue(difference(sent, heddle, error.formatted(63, "0578")).isPresent());
    assertTrue(difference(sent, heddle.subList(0, 1), error.formatted(62, "0514")).isPresent());
  }

  private static Optional<String> difference(String sent, List<String> heddle, String ovn) {
    return new Exchange(Packet.parse(sent), heddle, List.of(ovn)).difference();
  }

  /** Returns the numbers of the lines with a fault. */
  private static List<Integer> faults(String... lines) {
    var reasons = new Reasons("file");
    for (int i = 0; i < lines.length; i++) {
      var command = lines[i].startsWith("#") ? "" : lines[i];
      var entry = new Script.Entry(i + 1, lines[i], command, List.of());
      reasons.read(entry);
      if (command.equals("differs")) {
        reasons.differs(entry, "");
      } else if (command.equals("stops")) {
        reasons.stops(entry, "");
      }
    }
    return reasons.finish().stream()
        .map(fault -> Integer.valueOf(fault.split(":", -1)[1]))
        .toList();
  }
}
