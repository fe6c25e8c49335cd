package io.heddle.analysis.explain;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.DomainPattern;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.DomainSet;
import io.heddle.v1.ResolvedAddress;
import java.util.List;

/** The names of the DomainSet rows whose client a port is. */
final class ResolvedNames {
  private ResolvedNames() {}

  /**
   * Returns the addresses that DNS has returned for a name; none if no set of the port covers it.
   *
   * @throws Obstacle if a set covers the name but has no address for it
   */
  static List<Address> addresses(Snapshot snapshot, PortEnd client, String written)
      throws Obstacle {
    var name = DomainPattern.name(written).orElse("");
    var sets =
        client.port().getPortGroupsList().stream()
            .flatMap(group -> snapshot.streamRows(DomainSet.class, "clients", group))
            .filter(set -> DomainPattern.covers(set.as(DomainSet.class), name))
            .toList();
    var addresses =
        snapshot
            .values(ResolvedAddress.class, "domain", name)
            .filter(
                row ->
                    sets.stream().anyMatch(set -> set.uuid().toString().equals(row.getDomainSet())))
            .map(ResolvedAddress::getIp)
            .sorted()
            .flatMap(text -> AddressText.address(text).stream())
            .toList();
    if (addresses.isEmpty() && !sets.isEmpty()) {
      var servers =
          sets.stream()
              .flatMap(set -> set.as(DomainSet.class).getServersList().stream())
              .distinct()
              .sorted()
              .toList();
      throw new Obstacle(
          "no address of %s is known; its rules apply after %s has asked a trusted DNS server (%s)"
              .formatted(name, client.name(), Names.some(servers)));
    }
    return addresses;
  }
}
