package io.heddle.northbound.resource;

import io.heddle.model.net.AddressText;
import io.heddle.northbound.command.CommandFailure;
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
  RULE,
  SERVICE;

  /**
   * Short enough for the names of ACLs, and free of characters that matches would have to quote.
   */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][\\w.-]{0,62}");

  public String key() {
    return "heddle-" + this;
  }

  /** Refuses a name that a new thing of this sort cannot have. */
  void checkName(String name) {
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
