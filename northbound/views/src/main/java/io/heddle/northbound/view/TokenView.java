package io.heddle.northbound.view;

import io.heddle.northbound.access.BearerToken;
import io.heddle.northbound.access.Role;
import java.util.Arrays;

/** The command {@code token}: a new bearer token, and the line that gives it a role. */
public record TokenView(BearerToken token, Role role) {
  /**
   * Creates a token.
   *
   * @throws IllegalArgumentException if the role or the name is invalid
   */
  public static TokenView generate(String role, String name) {
    var given = Role.of(role);
    if (given.isEmpty()) {
      var roles = Arrays.stream(Role.values()).map(Role::toString).toList();
      throw new IllegalArgumentException(
          "\"%s\" is not a role; the roles are %s".formatted(role, String.join(", ", roles)));
    }
    return new TokenView(BearerToken.generate(name), given.get());
  }

  public String text() {
    return """
        The token for the client, which is not shown again:
        %s
        The line for access.file, on every member:
        %s
        """
        .formatted(token.text(), token.line(role));
  }
}
