package io.heddle.model.problem;

import io.heddle.model.schema.AllRows;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.NbGlobal;
import java.util.Optional;

/**
 * Finds clusters whose rows make release 0.5.0 pass packets that ACLs and port security forbid.
 * This release drops those packets, so their operators must check the networks.
 */
public final class LenientRows {
  /** The step that ends this state. */
  public static final String REMEDY =
      "check that your networks work with strict filters (see upgrading.md), and then run"
          + " \"ovn-nbctl set NB_Global . options:strict_filters=true\"";

  private LenientRows() {}

  public static boolean in(AllRows rows) {
    var option =
        rows.values(NbGlobal.class)
            .map(row -> row.getOptionsOrDefault("strict_filters", ""))
            .findFirst()
            .orElse("");
    return option.equalsIgnoreCase("false")
        || (!option.equalsIgnoreCase("true")
            && rows.values(ClusterVersion.class).anyMatch(ClusterVersion::getLenient));
  }

  static Optional<Problem> problem(AllRows rows) {
    var message =
        "lenient filters no longer exist, so ACLs, port security, snooping and NAT drop all packets"
            + " that OVN drops; "
            + REMEDY;
    return in(rows)
        ? Optional.of(
            new Problem("NbGlobal", "strict_filters", message, Impact.DEGRADED, Optional.empty()))
        : Optional.empty();
  }
}
