package io.heddle.framework.pipeline;

import com.google.common.base.Splitter;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.v1.Acl;
import io.heddle.v1.DomainSet;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.UUID;

/**
 * The port groups that need no connection tracking, by the option {@code untracked_port_groups}.
 */
public final class UntrackedGroups {
  /** The value of RULE_OUT by which the table USED_BACKENDS marks packets that need tracking. */
  public static final int FROM_BACKEND = 1;

  private static final Splitter NAMES = Splitter.onPattern("[\\s,;@]+").omitEmptyStrings();

  private UntrackedGroups() {}

  public static List<String> names(Reads network) {
    return network.related(GlobalOptions.OPTIONS, "untracked_port_groups").stream()
        .flatMap(NAMES::splitToStream)
        .toList();
  }

  /**
   * Whether a port in these groups is in an untracked one, in no other one with an ACL, and no
   * client of a domain set.
   */
  public static boolean cover(List<UUID> groups, Reads network) {
    return !names(network).isEmpty() && network.ask(new Cover(groups));
  }

  private record Cover(List<UUID> groups) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var names = names(network);
      var others =
          groups.stream()
              .filter(
                  uuid ->
                      network
                          .get(PortGroup.class, uuid)
                          .filter(row -> names.contains(row.getName()))
                          .isEmpty())
              .toList();
      return others.size() < groups.size()
          && groups.stream()
              .allMatch(
                  uuid -> network.index(DomainSet.class, "clients", uuid.toString()).isEmpty())
          && others.stream()
              .allMatch(uuid -> network.index(Acl.class, "port_groups", uuid.toString()).isEmpty());
    }
  }
}
