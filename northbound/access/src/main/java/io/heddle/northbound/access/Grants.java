package io.heddle.northbound.access;

import io.heddle.northbound.unix.LocalClient;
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
 * certificate NAME}, {@code token NAME HASH}, a line of {@link LocalGrants}, or {@code anybody}
 * (clients over plain TCP from anywhere). Comments begin with "#".
 */
final class Grants {
  /** Used without a file: only the local administrators have a role. */
  static final Grants DEFAULT =
      new Grants(Map.of(), Map.of(), Optional.of(LocalGrants.DEFAULT), Optional.empty());

  /** A comment at the end of a line. Names of certificates may contain "#" within a word. */
  private static final Pattern COMMENT = Pattern.compile("(?:^|\\s+)#(?:\\s.*)?$");

  private static final Pattern QUOTED =
      Pattern.compile("([\"'])(?<text>(?:(?!\\1).)*)\\1(?:\\s+#.*)?");

  private record Granted(Role role, BearerToken.Hash hash) {}

  private final Map<String, Role> certificates;
  private final Map<String, Granted> tokens;

  /** Empty if the file has no line for clients on this machine. */
  private final Optional<LocalGrants> local;

  private final Optional<Role> anybody;

  private Grants(
      Map<String, Role> certificates,
      Map<String, Granted> tokens,
      Optional<LocalGrants> local,
      Optional<Role> anybody) {
    this.certificates = Map.copyOf(certificates);
    this.tokens = Map.copyOf(tokens);
    this.local = local;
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
    return Optional.of(credentials.peer().map(this::of).orElseGet(() -> plain(credentials.user())));
  }

  /** Whether each user of this machine may read the metrics. */
  boolean admitsLocalClients() {
    return local.isPresent();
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

  private ClientIdentity plain(Optional<LocalClient> user) {
    if (user.isEmpty()) {
      return new ClientIdentity(Proof.NONE, "", anybody);
    }
    var account = user.get().account();
    var role =
        Stream.concat(
                anybody.stream(),
                local.stream().flatMap(lines -> lines.roles(account, user.get().isPrivileged())))
            .max(Comparator.naturalOrder());
    return new ClientIdentity(Proof.USER, account.name(), role);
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
    private final Map<String, Role> users = new HashMap<>();
    private final Map<String, Role> groups = new HashMap<>();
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
        case "certificate" -> named(certificates, words[1], rest, role.get());
        case "user" -> named(users, words[1], rest, role.get());
        case "group" -> named(groups, words[1], rest, role.get());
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
                "expected certificate, token, user, group, loopback or anybody, not " + words[1]);
      }
    }

    /** The text without quotation marks, or else without a comment. */
    private static String withoutComment(String text) {
      var quoted = QUOTED.matcher(text);
      return quoted.matches() ? quoted.group("text") : COMMENT.matcher(text).replaceFirst("");
    }

    private static void named(Map<String, Role> roles, String kind, String name, Role role)
        throws AccessException {
      if (name.isEmpty()) {
        throw new AccessException("the name of the " + kind + " is missing");
      }
      requireFirst(roles.put(name, role) == null, kind + " " + name);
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
      var local =
          Optional.of(new LocalGrants(loopback.orElse(Role.ADMIN), users, groups))
              .filter(_ -> loopback.isPresent() || !users.isEmpty() || !groups.isEmpty());
      return new Grants(certificates, tokens, local, anybody);
    }
  }
}
