package io.heddle.northbound.access;

import io.heddle.tls.TlsPeer;
import io.heddle.v1.Origin;
import java.util.Optional;

/** A client of an endpoint ({@link Endpoint}). Its permissions follow changes of the file. */
public final class EndpointClient {
  private record Found(Grants grants, Optional<ClientIdentity> identity) {}

  private final Endpoint endpoint;
  private final Credentials credentials;
  private volatile Found found;

  EndpointClient(Endpoint endpoint, Credentials credentials) {
    this.endpoint = endpoint;
    this.credentials = credentials;
    this.found = find(endpoint.access().grants());
  }

  private Found find(Grants grants) {
    return new Found(grants, grants.of(credentials));
  }

  /** The client's identity; empty if its token is not accepted. */
  public Optional<ClientIdentity> identity() {
    if (credentials.token().isEmpty()
        && credentials.peer().flatMap(TlsPeer::enrolled).isPresent()) {
      return credentials.peer().map(endpoint.access()::enrolled);
    }
    var grants = endpoint.access().grants();
    var last = found;
    if (last.grants() != grants) {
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

  /** Whether the client is unauthenticated: it presented no valid certificate or token. */
  public boolean isAnonymous() {
    return identity().map(i -> i.proof() == Origin.Proof.NONE).orElse(true);
  }

  /**
   * Logs that the client lacks a role, and returns the reason to send to the client.
   *
   * @param what the requested operation
   */
  public String refuse(String what, Role needed) {
    var why = Endpoint.shorten(what) + " needs the role " + needed + ", but " + describeRole();
    endpoint.refused(identity(), credentials, why);
    return why;
  }

  private String describeRole() {
    return identity()
        .map(i -> i + " has " + i.role().map(r -> "the role " + r).orElse("no role"))
        .orElse("the token is unknown or was sent over plain TCP from another machine");
  }

  /** The origin of a transaction that the client requests now. */
  public Origin origin() {
    return endpoint.origin(
        identity().orElse(new ClientIdentity(Origin.Proof.NONE, "", Optional.empty())),
        credentials);
  }
}
