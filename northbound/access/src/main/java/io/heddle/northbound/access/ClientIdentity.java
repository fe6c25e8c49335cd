package io.heddle.northbound.access;

import io.heddle.v1.Origin.Proof;
import java.util.Optional;

/**
 * The identity of a client, and its role.
 *
 * @param name the name to which the role is granted, otherwise the first name of the certificate;
 *     empty if there is none
 */
public record ClientIdentity(Proof proof, String name, Optional<Role> role) {
  /** As in {@code certificate "hv1"}. */
  @Override
  public String toString() {
    return switch (proof) {
      case CERTIFICATE -> "certificate \"" + Endpoint.shorten(name) + "\"";
      case TOKEN -> "token \"" + Endpoint.shorten(name) + "\"";
      case USER, CONSOLE -> "the user \"" + Endpoint.shorten(name) + "\"";
      default -> "a client without certificate or token";
    };
  }
}
