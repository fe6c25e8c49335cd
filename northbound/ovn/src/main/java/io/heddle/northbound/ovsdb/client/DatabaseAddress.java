package io.heddle.northbound.ovsdb.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The address of an OVSDB server, as in ovsdb(7).
 *
 * @param text as the user wrote it
 * @param host a name or an IP address; for {@code unix:}, the file
 * @param port 0 for {@code unix:}
 */
public record DatabaseAddress(String text, String host, int port) {
  private static final Pattern NETWORK =
      Pattern.compile("(?:tcp|ssl):(?:\\[(.+)]|([^:\\[\\]]+)):([1-9][0-9]{0,4})");
  private static final String UNIX = "unix:";
  private static final int LAST_PORT = 65535;

  /** Returns whether a text is meant as an address, and not as the name of a file. */
  public static boolean isMeant(String text) {
    return text.matches("p?(tcp|ssl|unix):.*");
  }

  /**
   * Parses addresses that are separated by commas. A cluster ID among them is ignored.
   *
   * @throws IOException if one is invalid, or there is none
   */
  public static List<DatabaseAddress> parse(String list) throws IOException {
    var addresses = new ArrayList<DatabaseAddress>();
    for (var text : list.strip().split("[, ]+", -1)) {
      var network = NETWORK.matcher(text);
      if (network.matches() && Integer.parseInt(network.group(3)) <= LAST_PORT) {
        var host = network.group(1) == null ? network.group(2) : network.group(1);
        addresses.add(new DatabaseAddress(text, host, Integer.parseInt(network.group(3))));
      } else if (text.startsWith(UNIX + "/")) {
        addresses.add(new DatabaseAddress(text, text.substring(UNIX.length()), 0));
      } else if (!text.startsWith("cid:") || addresses.isEmpty()) {
        throw new IOException("\"" + text + "\" is not tcp:HOST:PORT, ssl:HOST:PORT or unix:/FILE");
      }
    }
    return addresses;
  }

  public boolean isEncrypted() {
    return text.startsWith("ssl:");
  }

  boolean isUnix() {
    return port == 0;
  }

  @Override
  public String toString() {
    return text;
  }
}
