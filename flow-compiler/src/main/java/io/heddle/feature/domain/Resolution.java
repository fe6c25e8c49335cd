package io.heddle.feature.domain;

import io.heddle.flow.IpAddress;
import io.heddle.model.net.DomainPattern;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

/**
 * An address that a DNS answer has for the name in its question.
 *
 * @param domain a {@link DomainPattern#name}
 * @param ttl seconds
 */
record Resolution(String domain, IpAddress ip, long ttl) {
  /** The longest chain of CNAME records that is followed. */
  private static final int ALIASES = 16;

  /**
   * Reads a message. Records of unrelated names do not count, and nor do those of other sections.
   */
  static List<Resolution> in(byte[] bytes) {
    try {
      return in(new Message(bytes));
    } catch (IOException | IllegalArgumentException malformed) {
      return List.of();
    }
  }

  private static List<Resolution> in(Message message) {
    var header = message.getHeader();
    // Errors may repeat the records that a client has put into its query.
    if (!header.getFlag(Flags.QR)
        || header.getOpcode() != Opcode.QUERY
        || message.getRcode() != Rcode.NOERROR
        || message.getSection(Section.QUESTION).size() != 1) {
      return List.of();
    }
    var domain = DomainPattern.name(message.getQuestion().getName().toString());
    if (domain.isEmpty()) {
      return List.of();
    }
    var owner = canonicalName(message);
    return message.getSection(Section.ANSWER).stream()
        .filter(one -> one instanceof ARecord || one instanceof AAAARecord)
        .filter(one -> one.getDClass() == DClass.IN && one.getName().equals(owner))
        .map(
            one ->
                new Resolution(
                    domain.get(),
                    IpAddress.of(one.rdataToWireCanonical()),
                    Math.min(one.getTTL(), DomainLimits.LONGEST_TTL.toSeconds())))
        .toList();
  }

  private static Name canonicalName(Message message) {
    var targets = new HashMap<Name, Name>();
    for (var one : message.getSection(Section.ANSWER)) {
      if (one instanceof CNAMERecord alias) {
        targets.putIfAbsent(alias.getName(), alias.getTarget());
      }
    }
    var name = message.getQuestion().getName();
    for (int i = 0; i < ALIASES; i++) {
      name = targets.getOrDefault(name, name);
    }
    return name;
  }
}
