package io.heddle.northbound.migration.follower;

import io.heddle.model.net.AddressText;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The settings with which hosts of OVN and of Heddle cannot be in one network. */
public final class Obstacles {
  private Obstacles() {}

  public static List<Problem> of(OvnNetwork network) {
    var found = new ArrayList<Problem>();
    if (network.northbound().rows("NB_Global").stream().anyMatch(row -> row.isTrue("ipsec"))) {
      found.add(
          new Problem(
              Impact.SECURITY,
              "NbGlobal",
              "ipsec",
              "hosts cannot move while IPsec is on; protect the tunnels by other means, set ipsec=false,"
                  + " and turn it on again after the finish"));
    }
    for (var chassis : network.chassis()) {
      obstacle(network, chassis)
          .ifPresent(
              why -> found.add(new Problem(Impact.OUTAGE, "Chassis", chassis.text("name"), why)));
    }
    found.sort(Problem.ORDER);
    return found;
  }

  private static Optional<String> obstacle(OvnNetwork network, DatabaseRow chassis) {
    if (!chassis.get("vtep_logical_switches").isEmpty()
        || chassis.entry("other_config", "is-vtep").equals("true")) {
      return Optional.of("Heddle does not connect VTEP gateways yet; remove this one");
    }
    var geneve = network.geneve(chassis);
    if (geneve.isEmpty()) {
      var types = network.encaps(chassis).map(e -> e.text("type")).distinct().sorted().toList();
      return Optional.of(
          "it has only %s tunnels, but Heddle reaches OVN's hosts only by Geneve; set its ovn-encap-type to geneve"
              .formatted(String.join(" and ", types)));
    }
    var ip = geneve.get(0).text("ip");
    return AddressText.address(ip).isPresent()
        ? Optional.empty()
        : Optional.of("its tunnel address \"" + ip + "\" is no IP address; correct ovn-encap-ip");
  }

  /** Returns problems as one line. */
  public static String text(List<Problem> obstacles) {
    var first = obstacles.get(0);
    var more = obstacles.size() == 1 ? "" : " (and " + (obstacles.size() - 1) + " more)";
    return first.kind() + " " + first.name() + ": " + first.message() + more;
  }
}
