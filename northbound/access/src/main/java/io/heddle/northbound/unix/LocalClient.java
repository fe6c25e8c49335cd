package io.heddle.northbound.unix;

import java.net.InetSocketAddress;

/**
 * The address of a client on this machine whose Unix user is known. It is a subclass, because the
 * address is all that gRPC passes from a connection to its calls.
 */
public final class LocalClient extends InetSocketAddress {
  private static final long serialVersionUID = 1;

  private final int uid;
  private final boolean own;

  /**
   * @param uid unsigned
   * @param own whether the server runs as the same user
   */
  public LocalClient(InetSocketAddress address, int uid, boolean own) {
    super(address.getAddress(), address.getPort());
    this.uid = uid;
    this.own = own;
  }

  /** Whether the user is root or the server's own. Both can read the server's files anyway. */
  public boolean isPrivileged() {
    return uid == 0 || own;
  }

  /** The user's current entry in the machine's user database. May wait for a directory service. */
  public Account account() {
    return Accounts.SYSTEM.of(uid);
  }
}
