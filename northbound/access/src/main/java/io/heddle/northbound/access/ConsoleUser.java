package io.heddle.northbound.access;

import java.net.SocketAddress;

/**
 * The address of a client of the {@link ConsoleSocket}. Each of them is an admin, because the users
 * that reach the socket can also read the console's key.
 */
public final class ConsoleUser extends SocketAddress {
  private static final long serialVersionUID = 1;

  private final String name;

  /**
   * @param name the login name, for the audit log
   */
  public ConsoleUser(String name) {
    this.name = name;
  }

  String name() {
    return name;
  }
}
