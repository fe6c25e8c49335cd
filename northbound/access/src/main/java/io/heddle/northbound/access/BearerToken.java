package io.heddle.northbound.access;

import io.heddle.runtime.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A bearer token (RFC 6750): "NAME.SECRET". Only its hash is stored. The secret is 32 random bytes,
 * which cannot be guessed, so a fast hash protects it as well as a slow one. Text in any other
 * form, such as a password, is not accepted as a token.
 *
 * @param name identifies the client in the audit log
 * @param text the whole token
 */
public record BearerToken(String name, String text) {
  private static final int SECRET_BYTES = 32;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");
  private static final Pattern TEXT = Pattern.compile("([A-Za-z0-9_-]{1,64})\\.[A-Za-z0-9_-]{43}");
  private static final String SCHEME = "sha256:";

  /** A token, or whatever follows "authorization: SCHEME" or "Bearer". */
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)(\\bauthorization\\W{1,4}\\w+ +|\\bbearer +)[^\\s,\"'\\])]{12,}"
              + "|(?<![\\w.-])([A-Za-z0-9_-]{1,64}\\.)[A-Za-z0-9_-]{43}(?![\\w-])");

  /** SHA-256 of a token's text. */
  record Hash(byte[] bytes) {
    /** "sha256:" and 64 hexadecimal digits. */
    static Optional<Hash> of(String text) {
      if (!text.matches(SCHEME + "[0-9a-f]{64}")) {
        return Optional.empty();
      }
      return Optional.of(new Hash(HexFormat.of().parseHex(text.substring(SCHEME.length()))));
    }

    /** Compares in constant time. */
    boolean matches(BearerToken token) {
      return MessageDigest.isEqual(bytes, token.hash().bytes);
    }

    @Override
    public String toString() {
      return SCHEME + HexFormat.of().formatHex(bytes);
    }
  }

  /**
   * Creates a new token.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public static BearerToken generate(String name) {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "\"" + name + "\" is not a valid token name: use up to 64 letters, digits, - and _");
    }
    var secret = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    return new BearerToken(
        name, name + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(secret));
  }

  static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  static Optional<BearerToken> of(String text) {
    var matcher = TEXT.matcher(text);
    return matcher.matches()
        ? Optional.of(new BearerToken(matcher.group(1), text))
        : Optional.empty();
  }

  /** The line that grants this token a role in the file. */
  public String line(Role role) {
    return role + " token " + name + " " + hash();
  }

  /**
   * The same text without secrets. Debug messages of libraries can contain the headers of requests.
   */
  public static String hidden(String text) {
    return SECRET.matcher(text).replaceAll("$1$2…");
  }

  private Hash hash() {
    var digest = Sha256.create();
    return new Hash(digest.digest(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Omits the secret, because this appears in logs. */
  @Override
  public String toString() {
    return "token " + name;
  }
}
