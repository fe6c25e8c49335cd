package io.heddle.northbound.client.text;

import io.heddle.northbound.view.TextTable;
import io.heddle.v1.Identity;
import java.time.Instant;
import java.util.List;

/** The members, hosts and clients of a cluster as a table, without the hashes of their rows. */
public final class IdentityText {
  private IdentityText() {}

  public static String table(List<Identity> rows, Instant now) {
    var table =
        new TextTable("NAME", "TYPE", "ROLE", "STATE", "CERTIFICATE UNTIL", "INVITATION UNTIL");
    for (var row : rows) {
      boolean invited = !row.getToken().isEmpty() && now.getEpochSecond() < row.getTokenExpires();
      table.add(
          row.getName(),
          row.getType(),
          row.getKey().isEmpty() ? row.getTokenRole() : row.getRole(),
          state(row, invited),
          time(row.getValidUntil()),
          invited ? time(row.getTokenExpires()) : "");
    }
    return table.text();
  }

  private static String state(Identity row, boolean invited) {
    if (!row.getKey().isEmpty()) {
      return "joined";
    } else if (invited) {
      return row.hasTokenUses() ? "admits " + row.getTokenUses() + " more" : "invited";
    }
    return row.getRevoked() ? "revoked" : "invitation ended";
  }

  private static String time(long seconds) {
    return seconds == 0 ? "" : Instant.ofEpochSecond(seconds).toString();
  }
}
