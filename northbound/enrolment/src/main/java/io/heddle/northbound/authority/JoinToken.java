package io.heddle.northbound.authority;

import io.heddle.tls.Enrolled;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * What a machine needs to join: {@code NAME/SECRET/AUTHORITY@HOST:PORT}. A shell can take it apart.
 *
 * @param authority SHA-256 of the authority's certificate
 * @param server the HTTP endpoint of a member
 */
public record JoinToken(String name, String secret, String authority, String server) {
  /** Names that need no escaping in certificates, URLs and shells. */
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._@-]{0,63}";

  private static final Pattern TEXT =
      Pattern.compile(
          "['\"]?(" + NAME + ")/([0-9a-f]{32})/([0-9a-f]{64})@([-\\w.:\\[\\]]+:\\d{1,5})['\"]?");
  private static final int SECRET_BYTES = 16;

  static JoinToken generate(String name, String authority, String server) {
    var secret = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    return new JoinToken(name, HexFormat.of().formatHex(secret), authority, server);
  }

  /** Ignores white space, which terminals and mail programs add to long lines. */
  public static JoinToken parse(String text) {
    var parts = TEXT.matcher(text.replaceAll("[\\s\\p{Z}\\p{Cf}]", ""));
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "the token is incomplete; copy the whole line that \"heddlectl invite\" prints");
    }
    return new JoinToken(parts.group(1), parts.group(2), parts.group(3), parts.group(4));
  }

  /** Returns the name, or throws {@link IllegalArgumentException}. */
  public static String validName(Enrolled.Type type, String name) {
    if (!name.matches(NAME) || (name.contains("@") && type != Enrolled.Type.CLIENT)) {
      throw new IllegalArgumentException(
          "a name has up to 64 letters, digits, '.', '_' and '-', and begins with a letter or digit; that of a client may have '@'");
    }
    return name;
  }

  static String hash(String secret) {
    return Enrolled.fingerprint(secret.getBytes(StandardCharsets.UTF_8));
  }

  public String text() {
    return name + "/" + secret + "/" + authority + "@" + server;
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "the token of " + name;
  }
}
