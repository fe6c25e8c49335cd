package io.heddle.feature.domain;

import io.heddle.model.net.Address;
import io.heddle.model.net.DomainPattern;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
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
 * What a DNS answer says about the name in its question.
 *
 * @param chain that name and the targets of its CNAME records, each a {@link DomainPattern#name}
 * @param addresses those of the last target
 */
record Resolution(List<Cached> chain, List<Cached> addresses) {
  /** A name or an address, with the seconds of the record that leads to it. */
  record Cached(String value, long ttl) {
    Cached {
      ttl = Math.min(ttl, DomainLimits.LONGEST_TTL.toSeconds());
    }
  }

  /** The longest chain of CNAME records that is followed. */
  private static final int ALIASES = 16;

  /**
   * Reads a message. Records of unrelated names do not count, and nor do those of other sections.
   */
  static Optional<Resolution> in(byte[] bytes) {
    try {
      return in(new Message(bytes));
    } catch (IOException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private static Optional<Resolution> in(Message message) {
    var header = message.getHeader();
    // Errors may repeat the records that a client has put into its query.
    if (!header.getFlag(Flags.QR)
        || header.getOpcode() != Opcode.QUERY
        || message.getRcode() != Rcode.NOERROR
        || message.getSection(Section.QUESTION).size() != 1) {
      return Optional.empty();
    }

    var aliases = new HashMap<Name, CNAMERecord>();
    for (var one : message.getSection(Section.ANSWER)) {
      if (one instanceof CNAMERecord alias && alias.getTarget() != null) {
        aliases.putIfAbsent(alias.getName(), alias);
      }
    }
    var chain = new ArrayList<Cached>();
    var name = message.getQuestion().getName();
    link(name, 0).ifPresent(chain::add);
    for (int i = 0; i < ALIASES && aliases.containsKey(name); i++) {
      var alias = aliases.remove(name);
      name = alias.getTarget();
      link(name, alias.getTTL()).ifPresent(chain::add);
    }
    return Optional.of(new Resolution(chain, addresses(name, message)))
        .filter(one -> one.records() > 0);
  }

  int records() {
    return chain.size() - 1 + addresses.size();
  }

  private static Optional<Cached> link(Name name, long ttl) {
    return DomainPattern.name(name.toString()).map(text -> new Cached(text, ttl));
  }

  private static List<Cached> addresses(Name owner, Message message) {
    return message.getSection(Section.ANSWER).stream()
        .filter(one -> one instanceof ARecord || one instanceof AAAARecord)
        .filter(one -> one.getDClass() == DClass.IN && one.getName().equals(owner))
        .map(one -> new Cached(Address.ip(one.rdataToWireCanonical()).toString(), one.getTTL()))
        .toList();
  }
}
