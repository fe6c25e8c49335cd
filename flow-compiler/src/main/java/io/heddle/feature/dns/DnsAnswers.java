package io.heddle.feature.dns;

import io.heddle.feature.dns.DnsNames.Entry;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Answers questions for names that rows contain (RFC 1035). */
final class DnsAnswers {
  /** How long resolvers keep an answer, in seconds, as with OVN. */
  private static final int TTL = 3_600;

  /** Length of an answer to a client that does not say how much it accepts. */
  private static final int USUAL = 512;

  /** The longest answer that is not fragmented on the way. */
  private static final int LONGEST = 1_232;

  private DnsAnswers() {}

  /**
   * Returns the answer. Empty if no row contains it; then the query continues to the client's
   * resolver.
   */
  static Optional<byte[]> to(byte[] payload, List<DnsNames> rows, RandomGenerator random) {
    try {
      var query = new Message(payload);
      var question = query.getQuestion();
      boolean plain =
          !query.getHeader().getFlag(Flags.QR)
              && query.getHeader().getOpcode() == Opcode.QUERY
              && query.getHeader().getCount(Section.QUESTION) == 1
              && question != null
              && question.getDClass() == DClass.IN;
      return plain ? answer(query, question, rows, random) : Optional.empty();
    } catch (IOException | RuntimeException malformed) {
      // The client's resolver may understand the query.
      return Optional.empty();
    }
  }

  private static Optional<byte[]> answer(
      Message query, Record question, List<DnsNames> rows, RandomGenerator random) {
    var key = DnsNames.key(question.getName().toString(true));
    for (var row : rows) {
      var entry = row.byName().get(key);
      if (entry != null) {
        var records = records(question, entry, random);
        if (!records.isEmpty() || (row.owned() && asksForAddress(question, entry))) {
          return Optional.of(reply(query, question, records));
        }
      }
    }
    return Optional.empty();
  }

  /** Other types of record are not in rows, but the resolver may have them. */
  private static boolean asksForAddress(Record question, Entry entry) {
    int type = question.getType();
    return (type == Type.A || type == Type.AAAA) && !entry.addresses().isEmpty();
  }

  /** The records in random order, because clients usually take the first address. */
  private static List<Record> records(Record question, Entry entry, RandomGenerator random) {
    int type = question.getType();
    var records = new ArrayList<Record>();
    for (var address : entry.addresses()) {
      boolean ipv4 = address instanceof Inet4Address;
      if (type == Type.ANY || type == (ipv4 ? Type.A : Type.AAAA)) {
        records.add(record(question, address, ipv4));
      }
    }
    Collections.shuffle(records, new Random(random.nextLong()));
    if (type == Type.ANY || type == Type.PTR) {
      entry
          .target()
          .ifPresent(name -> records.add(new PTRRecord(question.getName(), DClass.IN, TTL, name)));
    }
    return records;
  }

  private static Record record(Record question, InetAddress address, boolean ipv4) {
    return ipv4
        ? new ARecord(question.getName(), DClass.IN, TTL, address)
        : new AAAARecord(question.getName(), DClass.IN, TTL, address);
  }

  /**
   * Without records the answer is empty (RFC 2308 section 2.2), which resolvers take as final.
   * Records that do not fit are left out. The reply does not say so, because the client would then
   * ask the resolver by TCP, which does not know the name.
   */
  private static byte[] reply(Message query, Record question, List<Record> records) {
    var reply = new Message(query.getHeader().getID());
    var header = reply.getHeader();
    header.setFlag(Flags.QR);
    header.setFlag(Flags.RA);
    if (query.getHeader().getFlag(Flags.RD)) {
      header.setFlag(Flags.RD);
    }
    reply.addRecord(question, Section.QUESTION);
    var extension = query.getOPT();
    int length = USUAL;
    if (extension != null) {
      reply.addRecord(new OPTRecord(LONGEST, 0, 0), Section.ADDITIONAL);
      length = Math.max(USUAL, Math.min(LONGEST, extension.getPayloadSize()));
    }
    int room = length - reply.toWire().length;
    for (var record : records) {
      // The record refers to the name in the question, which takes two bytes.
      room -= record.toWire(Section.ANSWER).length - record.getName().length() + 2;
      if (room >= 0) {
        reply.addRecord(record, Section.ANSWER);
      }
    }
    return reply.toWire();
  }
}
