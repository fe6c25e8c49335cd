package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.NatRewrites;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.RouterModel;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.Nats;
import io.heddle.model.net.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The connections whose replies the stateless NAT rules of a router may translate, even if they
 * have not translated the request. A rule tracks connections nevertheless once the router has
 * another translation to its logical address, so that is part of its key.
 */
record StatelessRules(UUID router) implements Query<Map<Object, PacketSet>> {
  @Override
  public Map<Object, PacketSet> answer(Reads network) {
    var space = Packets.space(network);
    var rules =
        network.ask(new NatRewrites.RulesOf(router)).stream()
            .map(NatRewrites.Placed::rule)
            .toList();
    var sets = new HashMap<Object, PacketSet>();
    for (var rule : rules) {
      if (rule.stateless()) {
        var both = List.of(rule.logical(), rule.external());
        sets.put(
            List.of(both, isTarget(rule.logical(), rules, network)),
            space
                .addresses(HeaderField.DESTINATION, both)
                .or(space.addresses(HeaderField.SOURCE, both)));
      }
    }
    return sets;
  }

  /** Whether a service or a stateful rule of the router leads to an address. */
  private boolean isTarget(Address ip, List<Nats.Rule> rules, Reads network) {
    var services = network.ask(network.ask(new RouterModel.Of(router)).services());
    return services.targets().has(HeaderField.DESTINATION, ip)
        || rules.stream()
            .anyMatch(
                rule -> rule.ofDestinations() && !rule.stateless() && rule.logical().equals(ip));
  }
}
