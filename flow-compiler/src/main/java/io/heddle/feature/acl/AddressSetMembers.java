package io.heddle.feature.acl;

import io.heddle.engine.Domain;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.rule.AddressSets;
import io.heddle.model.problem.Impact;
import io.heddle.v1.AddressSet;
import java.util.List;

/**
 * Reports members of address sets that are no addresses. The rules that depend on them have
 * problems of their own; see {@link io.heddle.framework.rule.RulePackets}.
 */
public final class AddressSetMembers implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(
            Domain.rows(AddressSet.class),
            (uuid, network, out) -> {
              var faults = AddressSets.faults(uuid, network);
              if (!faults.isEmpty()) {
                var name = network.get(AddressSet.class, uuid).orElseThrow().getName();
                faults.forEach(fault -> out.problem(Impact.DEGRADED, "AddressSet", name, fault));
              }
            }));
  }
}
