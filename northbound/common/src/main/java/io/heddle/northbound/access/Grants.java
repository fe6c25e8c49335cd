package io.heddle.northbound.access;

import io.heddle.tls.TlsPeer;
import io.heddle.v1.Origin.Proof;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The roles of clients. Immutable. Each line of the file grants a role: its name, then {@code
 * certificate NAME}, {@code token NAME HASH}, {@code loopback} (clients over plain TCP from this
 * machine) or {@code anybody} (clients over plain TCP from anywhere). Comments begin with "#".
 */
final class Grants {
  /** Used without a file: clients over plain TCP from this machine are administrators. */
  static final Grants DEFAULT =
      new Grants(Map.of(), Map.of(), Optional.of(Role.ADMIN), Optional.empty());

  /** A comment at the end of a line. Names of certificates may contain "#" within a word. */
  private static final Pattern COMMENT = Pattern.compile("(?:^|\\s+)#(?:\\s.*)?$");

  private static final Pattern QUOTED =
      Pattern.compile("([\"'])(?<text>(?:(?!\\1).)*)\\1(?:\\s+#.*)?");

  private record Granted(Role role, BearerToken.Hash hash) {}

  private final Map<String, Role> certificates;
  private final Map<String, Granted> tokens;
  private final Optional<Role> loopback;
  private final Optional<Role> anybody;

  private Grants(
      Map<String, Role> certificates,
      Map<String, Granted> tokens,
      Optional<Role> loopback,
      Optional<Role> anybody) {
    this.certificates = Map.copyOf(certificates);
    this.tokens = Map.copyOf(tokens);
    this.loopback = loopback;
    this.anybody = anybody;
  }

  /**
   * The client's identity; empty if its token is invalid or came over plain TCP from another
   * machine.
   */
  Optional<ClientIdentity> of(Credentials credentials) {
    if (credentials.token().isPresent()) {
      return BearerToken.of(credentials.token().get())
          .filter(token -> credentials.peer().isPresent() || credentials.local())
          .flatMap(this::of);
    }
    return Optional.of(
        credentials.peer().map(this::of).orElseGet(() -> anonymous(credentials.local())));
  }

  private Optional<ClientIdentity> of(BearerToken token) {
    return Optional.ofNullable(tokens.get(token.name()))
        .filter(granted -> granted.hash().matches(token))
        .map(g -> new ClientIdentity(Proof.TOKEN, token.name(), Optional.of(g.role())));
  }

  /** If the certificate has several names, the one with the highest role counts. */
  private ClientIdentity of(TlsPeer peer) {
    if (peer.names().isEmpty()) {
      return new ClientIdentity(Proof.NONE, "", Optional.empty());
    }
    var found = new ClientIdentity(Proof.CERTIFICATE, peer.names().get(0), Optional.empty());
    for (var name : peer.names()) {
      var role = Optional.ofNullable(certificates.get(name));
      if (role.isPresent() && found.role().filter(r -> r.covers(role.get())).isEmpty()) {
        found = new ClientIdentity(Proof.CERTIFICATE, name, role);
      }
    }
    return found;
  }

  private ClientIdentity anonymous(boolean local) {
    var role =
        Stream.of(anybody, local ? loopback : Optional.<Role>empty())
            .flatMap(Optional::stream)
            .max(Comparator.naturalOrder());
    return new ClientIdentity(Proof.NONE, "", role);
  }

  /**
   * @throws AccessException if a line is invalid; the message begins with its number
   */
  static Grants parse(String text) throws AccessException {
    var reading = new Reading();
    int number = 0;
    for (var line : text.lines().toList()) {
      number++;
      if (line.isBlank() || line.strip().startsWith("#")) {
        continue;
      }
      try {
        reading.add(line.strip());
      } catch (AccessException e) {
        throw new AccessException("line " + number + ": " + e.getMessage(), e);
      }
    }
    return reading.grants();
  }

  private static final class Reading {
    private final Map<String, Role> certificates = new HashMap<>();
    private final Map<String, Granted> tokens = new HashMap<>();
    private Optional<Role> loopback = Optional.empty();
    private Optional<Role> anybody = Optional.empty();

    void add(String line) throws AccessException {
      var words = line.split("\\s+", 3);
      var role = Role.of(words[0]);
      if (role.isEmpty() || words.length < 2) {
        throw new AccessException(
            "a line begins with read, agent, write or admin, and then names a client");
      }
      var rest = words.length == 3 ? withoutComment(words[2]) : "";
      switch (words[1]) {
        case "certificate" -> certificate(role.get(), rest);
        case "token" -> token(role.get(), rest);
        case "loopback" -> {
          requireEnd(rest);
          requireFirst(loopback.isEmpty(), "loopback");
          loopback = role;
        }
        case "anybody" -> {
          requireEnd(rest);
          requireFirst(anybody.isEmpty(), "anybody");
          anybody = role;
        }
        default ->
            throw new AccessException(
                "expected certificate, token, loopback or anybody, not " + words[1]);
      }
    }

    /** The text without quotation marks, or else without a comment. */
    private static String withoutComment(String text) {
      var quoted = QUOTED.matcher(text);
      return quoted.matches() ? quoted.group("text") : COMMENT.matcher(text).replaceFirst("");
    }

    private void certificate(Role role, String name) throws AccessException {
      if (name.isEmpty()) {
        throw new AccessException("the name of the certificate is missing");
      }
      requireFirst(certificates.put(name, role) == null, "certificate " + name);
    }

    private void token(Role role, String rest) throws AccessException {
      var words = rest.split("\\s+", 0);
      var hash =
          words.length == 2 ? BearerToken.Hash.of(words[1]) : Optional.<BearerToken.Hash>empty();
      if (hash.isEmpty() || !BearerToken.isName(words[0])) {
        throw new AccessException(
            "copy the line of a token from heddle:token: ROLE token NAME sha256:…");
      }
      requireFirst(
          tokens.put(words[0], new Granted(role, hash.get())) == null, "token " + words[0]);
    }

    private static void requireEnd(String rest) throws AccessException {
      if (!rest.isEmpty()) {
        throw new AccessException("unexpected text at the end of the line: " + rest);
      }
    }

    private static void requireFirst(boolean first, String what) throws AccessException {
      if (!first) {
        throw new AccessException(what + " has a role already");
      }
    }

    Grants grants() {
      return new Grants(certificates, tokens, loopback, anybody);
    }
  }
}
