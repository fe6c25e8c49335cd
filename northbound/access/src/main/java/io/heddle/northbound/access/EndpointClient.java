package io.heddle.northbound.access;

import io.heddle.northbound.unix.Account;
import io.heddle.northbound.unix.LocalClient;
import io.heddle.tls.TlsPeer;
import io.heddle.v1.Origin;
import java.util.Optional;

/**
 * A client of an endpoint ({@link Endpoint}). Its permissions follow changes of the file, and of
 * its user's groups.
 */
public final class EndpointClient {
  private record Found(
      Grants grants, Optional<Account> account, Optional<ClientIdentity> identity) {}

  private final Endpoint endpoint;
  private final Credentials credentials;
  private volatile Found found;

  EndpointClient(Endpoint endpoint, Credentials credentials) {
    this.endpoint = endpoint;
    this.credentials = credentials;
    this.found = find(endpoint.access().grants());
  }

  private Found find(Grants grants) {
    return new Found(grants, account(), grants.of(credentials));
  }

  private Optional<Account> account() {
    return credentials.onlyLocal()
        ? credentials.user().map(LocalClient::account)
        : Optional.empty();
  }

  /** The client's identity; empty if its token is not accepted. */
  public Optional<ClientIdentity> identity() {
    if (credentials.from().orElse(null) instanceof ConsoleUser user) {
      return Optional.of(
          new ClientIdentity(Origin.Proof.CONSOLE, user.name(), Optional.of(Role.ADMIN)));
    }
    if (credentials.token().isEmpty()
        && credentials.peer().flatMap(TlsPeer::enrolled).isPresent()) {
      return credentials.peer().map(endpoint.access()::enrolled);
    }
    var grants = endpoint.access().grants();
    var last = found;
    if (last.grants() != grants || !last.account().equals(account())) {
      last = find(grants);
      found = last;
    }
    return last.identity();
  }

  public Credentials credentials() {
    return credentials;
  }

  public boolean hasRole(Role role) {
    return identity().flatMap(ClientIdentity::role).filter(r -> r.covers(role)).isPresent();
  }

  /** Whether the client may read the metrics, for which users of this machine need no role. */
  public boolean mayReadMetrics() {
    return (credentials.onlyLocal() && endpoint.access().grants().admitsLocalClients())
        || hasRole(Role.READ);
  }

  /**
   * Whether the client is unauthenticated: it has no valid certificate or token, and no Unix user
   * with a role.
   */
  public boolean isAnonymous() {
    return identity()
        .map(
            i ->
                i.proof() == Origin.Proof.NONE
                    || (i.proof() == Origin.Proof.USER && i.role().isEmpty()))
        .orElse(true);
  }

  /**
   * Logs that the client lacks a role, and returns the reason to send to the client.
   *
   * @param what the requested operation
   */
  public String refuse(String what, Role needed) {
    var why =
        Endpoint.shorten(what)
            + " needs the role "
            + needed
            + ", but "
            + describeRole()
            + remedy(needed);
    endpoint.refused(identity(), credentials, why);
    return why;
  }

  private String describeRole() {
    return identity()
        .map(i -> i + " has " + i.role().map(r -> "the role " + r).orElse("no role"))
        .orElse("the token is unknown or was sent over plain TCP from another machine");
  }

  private String remedy(Role needed) {
    if (!credentials.onlyLocal()) {
      return "";
    }
    var file = endpoint.access().file();
    return account()
        .map(user -> Endpoint.shorten(user.name()))
        .map(
            name ->
                file.isEmpty()
                    ? "; use sudo, or add the user to the group %s: usermod -aG %s %s"
                        .formatted(LocalGrants.GROUP, LocalGrants.GROUP, name)
                    : "; it needs the line \"%s user %s\" in %s"
                        .formatted(needed, name, file.get()))
        .orElse(
            "; its Unix user is unknown, because it has closed its socket, it is outside Heddle's"
                + " user namespace, or the kernel lacks the module tcp_diag");
  }

  /** The origin of a transaction that the client requests now. */
  public Origin origin() {
    return endpoint.origin(
        identity().orElse(new ClientIdentity(Origin.Proof.NONE, "", Optional.empty())),
        credentials);
  }
}
