package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.AclRules.Owned;
import io.heddle.analysis.reach.network.AclRules.Rule;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.acl.Filters;
import io.heddle.framework.topology.PortGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/**
 * What the ACLs of a switch, and those of the port groups with ports in it, have in common.
 *
 * @param shared the ACLs that are for all its ports
 * @param any whether there are any
 * @param drops whether it drops frames that match no ACL
 * @param stateful whether an ACL makes it track connections
 * @param namesSenders whether an ACL for frames that leave looks at the port that they came in by
 * @param namesPorts whether such an ACL may look at either port
 */
public record SwitchRules(
    List<Owned> shared,
    boolean any,
    boolean drops,
    boolean stateful,
    boolean stateless,
    boolean namesSenders,
    boolean namesPorts) {
  /** The same for one owner. It seldom changes when an ACL does. */
  private record Traits(
      boolean any, boolean stateful, boolean stateless, boolean namesSenders, boolean namesPorts) {}

  private record TraitsOf(Owned owned) implements Query<Traits> {
    @Override
    public Traits answer(Reads network) {
      var rules = network.ask(new AclRules.RulesOf(owned));
      return new Traits(
          !rules.isEmpty(),
          rules.stream().anyMatch(rule -> rule.action().equals("allow-related")),
          rules.stream().anyMatch(rule -> rule.action().equals("allow-stateless")),
          rules.stream().anyMatch(Rule::namesSenders),
          rules.stream().anyMatch(Rule::namesPorts));
    }
  }

  public record Of(UUID logicalSwitch) implements Query<SwitchRules> {
    @Override
    public SwitchRules answer(Reads network) {
      var owners = new ArrayList<>(List.of(new Owned(logicalSwitch, false)));
      for (var group : new TreeSet<>(network.related(PortGroups.GROUPS_IN, logicalSwitch))) {
        owners.add(new Owned(group, false));
        owners.add(new Owned(group, true));
      }
      var shared = new ArrayList<Owned>();
      var all = new ArrayList<Traits>();
      for (var owned : owners) {
        var traits = network.ask(new TraitsOf(owned));
        all.add(traits);
        if (traits.any() && !owned.confined()) {
          shared.add(owned);
        }
      }
      return new SwitchRules(
          List.copyOf(shared),
          all.stream().anyMatch(Traits::any),
          all.stream().anyMatch(Traits::any) && network.ask(new Filters.DropsOthers()),
          all.stream().anyMatch(Traits::stateful),
          all.stream().anyMatch(Traits::stateless),
          all.stream().anyMatch(Traits::namesSenders),
          all.stream().anyMatch(Traits::namesPorts));
    }
  }
}
