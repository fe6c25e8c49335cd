package io.heddle.feature.domain;

import io.heddle.model.net.DomainPattern;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.DomainSet;
import io.heddle.v1.ResolvedAddress;
import io.heddle.v1.ResolvedAlias;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rows that an answer gives a set. A client's resolver may cache each record of a chain on its
 * own (RFC 1034 section 5.3.3), and later ask only for the rest. So the targets of an accepted name
 * count as that name.
 */
record ResolvedRows(List<ExpiringRows.Wanted> addresses, List<ExpiringRows.Wanted> aliases) {

  /** Empty if the answer's chain passes no name of the set. */
  static Optional<ResolvedRows> of(Row set, Resolution answer, Snapshot snapshot) {
    for (int at = 0; at < answer.chain().size(); at++) {
      var domain = accepted(set, answer.chain().get(at).value(), snapshot);
      if (domain.isPresent()) {
        var targets = answer.chain().subList(at + 1, answer.chain().size());
        return Optional.of(
            new ResolvedRows(
                addresses(set, domain.get(), answer), aliases(set, domain.get(), targets)));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> accepted(Row set, String name, Snapshot snapshot) {
    var aliases =
        snapshot
            .values(ResolvedAlias.class, "target", name)
            .filter(alias -> alias.getDomainSet().equals(set.uuid().toString()))
            .map(ResolvedAlias::getDomain)
            .sorted();
    return Stream.concat(Stream.of(name), aliases)
        .filter(one -> DomainPattern.covers(set.as(DomainSet.class), one))
        .findFirst();
  }

  private static List<ExpiringRows.Wanted> addresses(Row set, String domain, Resolution answer) {
    var row = ResolvedAddress.newBuilder().setDomainSet(set.uuid().toString()).setDomain(domain);
    return answer.addresses().stream()
        .map(
            ip ->
                new ExpiringRows.Wanted(
                    set, domain + " " + ip.value(), row.setIp(ip.value()).build(), ip.ttl()))
        .toList();
  }

  private static List<ExpiringRows.Wanted> aliases(
      Row set, String domain, List<Resolution.Cached> targets) {
    var row = ResolvedAlias.newBuilder().setDomainSet(set.uuid().toString()).setDomain(domain);
    var aliases = new ArrayList<ExpiringRows.Wanted>();
    long ttl = Long.MAX_VALUE;
    for (var target : targets) {
      ttl = Math.min(ttl, target.ttl());
      aliases.add(
          new ExpiringRows.Wanted(
              set,
              domain + " CNAME " + target.value(),
              row.setTarget(target.value()).build(),
              ttl));
    }
    return aliases;
  }
}
