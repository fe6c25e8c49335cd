package io.heddle.feature.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Rotation;
import io.heddle.v1.Dns;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class DnsAnswersTest {
  private static final Random RANDOM = new Random(1);
  private static final Dns ROW =
      Dns.newBuilder()
          .putRecords("vm-a.example.org", "10.0.0.1, 10.0.0.2 fd00::1")
          .putRecords("VM-B.example.org.", "10.0.0.3")
          .putRecords("1.0.0.10.in-addr.arpa", "vm-a.example.org")
          .build();

  private static Message query(String name, int type) throws IOException {
    return Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN));
  }

  private static Optional<Message> answer(Message query, Dns row) throws IOException {
    var reply = DnsAnswers.to(query.toWire(), List.of(DnsNames.of(row)), RANDOM);
    return reply.isEmpty() ? Optional.empty() : Optional.of(new Message(reply.get()));
  }

  private static List<String> told(String name, int type) throws IOException {
    return answer(query(name, type), ROW).stream()
        .flatMap(reply -> reply.getSection(Section.ANSWER).stream())
        .map(record -> record.getName() + " " + record.rdataToString())
        .sorted()
        .toList();
  }

  @Test
  void answersWithTheNameAsItWasAsked() throws IOException {
    assertEquals(
        List.of("VM-A.Example.org. 10.0.0.1", "VM-A.Example.org. 10.0.0.2"),
        told("VM-A.Example.org", Type.A));
    assertEquals(
        List.of("vm-a.example.org. fd00:0:0:0:0:0:0:1"), told("vm-a.example.org", Type.AAAA));
    assertEquals(List.of("vm-b.example.org. 10.0.0.3"), told("vm-b.example.org", Type.A));
    assertEquals(3, told("vm-a.example.org", Type.ANY).size());
    assertEquals(
        List.of("1.0.0.10.in-addr.arpa. vm-a.example.org."),
        told("1.0.0.10.in-addr.arpa", Type.PTR));
  }

  @Test
  void leavesOtherQuestionsToTheResolver() throws IOException {
    assertEquals(List.of(), told("www.example.org", Type.A));
    assertEquals(Optional.empty(), answer(query("vm-b.example.org", Type.AAAA), ROW));
    assertEquals(Optional.empty(), answer(query("vm-b.example.org", Type.MX), ROW));
    var reply = query("vm-b.example.org", Type.A);
    reply.getHeader().setFlag(Flags.QR);
    assertEquals(Optional.empty(), answer(reply, ROW));
    var letters = new byte[364];
    Arrays.fill(letters, (byte) 'a');
    assertEquals(Optional.empty(), DnsAnswers.to(letters, List.of(DnsNames.of(ROW)), RANDOM));
  }

  /** Only the resolver can know records of other types, such as a mail server's. */
  @Test
  void refusesOnlyMissingAddressesOfItsOwnNames() throws IOException {
    var owned = ROW.toBuilder().putOptions("ovn-owned", "true").build();
    var reply = answer(query("vm-b.example.org", Type.AAAA), owned).orElseThrow();
    assertEquals(Rcode.NOERROR, reply.getRcode());
    for (int type : List.of(Type.MX, Type.TXT, Type.HTTPS, Type.SRV, Type.PTR)) {
      assertEquals(Optional.empty(), answer(query("vm-b.example.org", type), owned));
    }
    assertEquals(Optional.empty(), answer(query("1.0.0.10.in-addr.arpa", Type.A), owned));
  }

  @Test
  void spreadsClientsOverTheAddressesOfAName() throws IOException {
    var first = new HashSet<String>();
    for (int i = 0; i < 200; i++) {
      var reply = answer(query("vm-a.example.org", Type.A), ROW).orElseThrow();
      first.add(reply.getSection(Section.ANSWER).get(0).rdataToString());
    }
    assertEquals(Set.of("10.0.0.1", "10.0.0.2"), first);
  }

  @Test
  void understandsExtendedQueries() throws IOException {
    var query = query("vm-a.example.org", Type.A);
    query.addRecord(new OPTRecord(4096, 0, 0), Section.ADDITIONAL);
    var reply = answer(query, ROW).orElseThrow();
    assertEquals(query.getHeader().getID(), reply.getHeader().getID());
    assertTrue(reply.getOPT() != null);
    assertEquals(2, reply.getSection(Section.ANSWER).size());
  }

  /** A client that hears of more would ask the resolver by TCP, which does not know the name. */
  @Test
  void answersWithAsManyAddressesAsFit() throws IOException {
    var addresses = new StringBuilder();
    for (int i = 0; i < 200; i++) {
      addresses.append("10.0.1.").append(i).append(' ');
    }
    var row = Dns.newBuilder().putRecords("many", addresses.toString()).build();
    var query = query("many", Type.A);
    var reply = answer(query, row).orElseThrow();
    assertFalse(reply.getHeader().getFlag(Flags.TC));
    assertEquals(30, reply.getSection(Section.ANSWER).size());
    assertTrue(reply.numBytes() <= 512);
    query.addRecord(new OPTRecord(4096, 0, 0), Section.ADDITIONAL);
    reply = answer(query, row).orElseThrow();
    assertEquals(74, reply.getSection(Section.ANSWER).size());
    assertTrue(reply.numBytes() <= 1232);
  }

  @Test
  void reportsEachBadEntryAndAnswersWithTheRest() throws IOException {
    var row =
        ROW.toBuilder().putRecords("bad", "10.0.0.1 nowhere, 10.0.0.2").putRecords("none", " ");
    assertEquals(
        List.of("bad: \"nowhere\" is no IP address", "none has no IP address"),
        DnsNames.of(row.build()).faults());
    var reply = answer(query("bad", Type.A), row.build()).orElseThrow();
    assertEquals(2, reply.getSection(Section.ANSWER).size());
  }

  /** A reverse name of IPv6, in capital letters and with a dot at its end. */
  @Test
  void findsNamesHoweverTheyAreWritten() throws IOException {
    var name = "1." + "0.".repeat(29) + "D.F.ip6.arpa.";
    var row = Dns.newBuilder().putRecords(name, "vm-a.example.org.").build();
    var reply = answer(query(name.toLowerCase(Locale.ROOT), Type.PTR), row).orElseThrow();
    assertEquals("vm-a.example.org.", reply.getSection(Section.ANSWER).get(0).rdataToString());
  }

  @Test
  void malformedQuestionsDoNoHarm() throws IOException {
    var random = Rotation.random(7);
    var rows = List.of(DnsNames.of(ROW));
    int answered = 0;
    for (int i = 0; i < 20_000; i++) {
      var wire = query("vm-a.example.org", Type.A).toWire();
      for (int j = random.nextInt(4); j > 0; j--) {
        wire[random.nextInt(wire.length)] = (byte) random.nextInt();
      }
      answered += DnsAnswers.to(wire, rows, RANDOM).isPresent() ? 1 : 0;
    }
    assertTrue(answered > 1_000, answered + " answers");
  }
}
