package io.heddle.northbound.resource.stored;

import com.google.protobuf.Message;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.ExternalIds;
import io.heddle.northbound.failure.CommandFailure;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The keys of {@code external_ids} by which the commands find their rows again. The value is the
 * name of the network, port or other thing that the row belongs to.
 */
public enum Mark {
  UPLINK,
  ROUTER,
  NETWORK,
  PORT,
  GROUP,
  RULE,
  SERVICE,
  /** No index has the last two. */
  GUARD,
  RESERVATION;

  /**
   * Short enough for the names of ACLs, and free of characters that matches would have to quote.
   */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][\\w.-]{0,62}");

  private final String key = "heddle-" + name().toLowerCase(Locale.ROOT);

  public String key() {
    return key;
  }

  /** The name that a row has under this key, or an empty text. */
  public String in(Message row) {
    return ExternalIds.of(row).getOrDefault(key, "");
  }

  /**
   * Returns the usual name of a thing's port group, and the one for collisions. Matches allow no
   * hyphen there, so "a-b" and "a_b" have the same usual name.
   */
  public List<String> groupNames(String name) {
    var usual = this + "_" + name.replace('-', '_');
    return List.of(usual, usual + "_" + Integer.toHexString(name.hashCode()));
  }

  /** Refuses a name that a new thing of this sort cannot have. */
  public void checkName(String name) {
    if (!NAME.matcher(name).matches() || AddressText.address(name).isPresent()) {
      throw CommandFailure.invalid(
          "\"%s\" is no valid name for the %s; use up to 63 letters, digits, \"-\", \"_\" and \".\", but no address"
              .formatted(name, this));
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
