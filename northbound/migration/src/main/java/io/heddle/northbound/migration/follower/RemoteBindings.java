package io.heddle.northbound.migration.follower;

import com.google.common.base.Splitter;
import io.heddle.model.host.PortClaims;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.v1.Chassis;
import io.heddle.v1.PortBinding;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives Heddle a {@link PortBinding} for each VM that OVN has bound to one of its own hosts. */
final class RemoteBindings extends PortStep {
  /** The option of a binding with the further chassis at which its VM has announced itself. */
  static final String ACTIVATED = "additional-chassis-activated";

  /**
   * OVN does not know the OpenFlow numbers of interfaces. Bindings get the highest ones, which a
   * host that moves hardly has.
   */
  private static final int LAST_OFPORT = 65279;

  /** The last number that this round has given on each chassis. */
  private final Map<UUID, Integer> ofports = new HashMap<>();

  RemoteBindings(OvnNetwork network) {
    super(network);
  }

  @Override
  public void compare(Round round) {
    ofports.clear();
    super.compare(round);
  }

  @Override
  void compare(Round round, String port) {
    // Containers and virtual ports are where their parents are.
    var binding =
        network
            .binding(port)
            .filter(b -> b.text("type").isEmpty() && b.get("parent_port").isEmpty());
    var missing =
        binding.stream()
            .flatMap(b -> Stream.of("chassis", "additional_chassis").map(b::sortedReferences))
            .flatMap(List::stream)
            .flatMap(chassis -> network.chassisName(chassis).stream())
            .filter(round::isOfOvn)
            .collect(Collectors.toCollection(LinkedHashSet::new));
    for (var uuid : round.snapshot().index(PortBinding.class, "logical_port", port)) {
      var claim = round.snapshot().row(PortBinding.class, uuid).orElseThrow();
      var host = round.host(claim);
      if (missing.remove(host)) {
        activate(round, binding.orElseThrow(), claim);
      } else if (round.isOfOvn(host)) {
        round.edit(Edit.delete(PortBinding.class, uuid));
      }
    }
    if (port.length() <= Column.DEFAULT_MAX_LENGTH) {
      missing.forEach(
          host ->
              round.find(Chassis.class, "name", host).ifPresent(c -> bind(round, port, c.uuid())));
    }
  }

  private void bind(Round round, String port, UUID chassis) {
    int ofport = ofports.getOrDefault(chassis, LAST_OFPORT + 1);
    do {
      ofport--;
    } while (round.find(PortBinding.class, "chassis,ofport", chassis + "," + ofport).isPresent());
    ofports.put(chassis, ofport);
    // A host that has returned to OVN keeps the real names of its interfaces.
    boolean taken =
        round.find(PortBinding.class, "chassis,interface", chassis + "," + port).isPresent();
    round.edit(
        Edit.put(
            PortBinding.newBuilder()
                .setLogicalPort(port)
                .setChassis(chassis.toString())
                .setInterface(taken ? UUID.randomUUID().toString() : port)
                .setOfport(ofport)
                .build()));
  }

  private static void activate(Round round, DatabaseRow binding, Row claim) {
    if (claim.as(PortBinding.class).getArrival() == 0
        && activated(binding).contains(round.host(claim))) {
      round
          .port(binding.text("logical_port"))
          .map(port -> PortClaims.of(port, round.snapshot()).nextArrival())
          .map(arrival -> PortBinding.newBuilder().setArrival(arrival).build())
          .ifPresent(arrived -> round.edit(Edit.update(claim.uuid(), arrived, "arrival")));
    }
  }

  static List<String> activated(DatabaseRow binding) {
    return Splitter.on(',').omitEmptyStrings().splitToList(binding.entry("options", ACTIVATED));
  }
}
