package io.heddle.northbound.client.enrolment;

import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.authority.JoinToken;
import io.heddle.northbound.authority.MemberJoin;
import io.heddle.northbound.client.argument.BackupOptions;
import io.heddle.northbound.client.file.BackupFile;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.tls.Enrolled;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.net.ssl.SSLException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/**
 * The commands of {@code heddle} that make this machine a member of a cluster with its own
 * authority, and that repair it after a loss.
 */
@Command(name = "heddle", scope = ScopeType.INHERIT, mixinStandardHelpOptions = true)
public final class MemberSetup {

  private static final String MAY_EXIST = "succeed without a change if this machine is that member";
  private static final String DISCARD = "put the present networks aside";

  private final Path data;
  private final PrintWriter out;

  private MemberSetup(Path data, PrintWriter out) {
    this.data = data;
    this.out = out;
  }

  /** The first argument is the data folder. */
  public static void main(String... arguments) {
    var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    System.exit(
        run(Path.of(arguments[0]), out, err, Arrays.copyOfRange(arguments, 1, arguments.length)));
  }

  /** Runs one command line and returns its exit code. */
  public static int run(Path data, PrintWriter out, PrintWriter err, String... arguments) {
    return new CommandLine(new MemberSetup(data, out))
        .setOut(out)
        .setErr(err)
        .setExpandAtFiles(false)
        .setExecutionExceptionHandler(
            (failure, command, parsed) -> {
              var why =
                  failure instanceof AccessDeniedException
                      ? "cannot write " + failure.getMessage() + "; run this command as root"
                      : failure instanceof NoSuchFileException
                          ? failure.getMessage() + " is missing"
                          : String.valueOf(failure.getMessage());
              err.println("heddle: " + RowText.safe(why));
              return ErrorMessages.REFUSED;
            })
        .execute(arguments);
  }

  @Command(
      name = "create",
      description = "Makes this machine the first member of a cluster with TLS.")
  void create(
      @Parameters(
              paramLabel = "ADDRESS",
              description = "the IP address at which members and hosts reach this machine")
          String address,
      @Option(
              names = "--name",
              paramLabel = "NAME",
              description = "the member's name (default: m1)")
          Optional<String> name,
      @Option(
              names = "--keep-data",
              description = "keep the networks and the name of a single controller")
          boolean keep,
      @Option(names = "--may-exist", description = MAY_EXIST) boolean mayExist,
      @Option(names = "--discard-data", description = DISCARD) boolean discard)
      throws IOException, GeneralSecurityException, InterruptedException {
    if (keep && (discard || name.isPresent())) {
      throw new IllegalArgumentException(
          "--keep-data keeps the name too, and excludes the other options");
    }
    if (mayExist && isMember(name, Optional.of(address), Optional.empty())) {
      return;
    }
    var installation = unjoined(keep || discard, "--keep-data or --discard-data");
    var member =
        JoinToken.validName(
            Enrolled.Type.MEMBER, (keep ? installation.storeMember() : name).orElse("m1"));
    var members = new TreeMap<>(Map.of(member, OwnAddress.endpoint(address)));
    installation.change(
        () -> {
          installation.folder().createAuthority();
          if (!keep) {
            installation.putStoreAside(out);
          }
          installation.folder().configure(member, members, Instant.now());
        });
    installation.enable(out);
    done(installation, member + " is the first member. Add others with \"heddlectl invite\".");
  }

  @Command(name = "join", description = "Makes this machine a further member.")
  void join(
      @Parameters(paramLabel = "TOKEN", description = "from \"heddlectl invite member\"")
          String text,
      @Option(
              names = "--address",
              paramLabel = "ADDRESS",
              description =
                  "the IP address at which members and hosts reach this machine (default: the one towards the cluster)")
          Optional<String> address,
      @Option(names = "--may-exist", description = MAY_EXIST) boolean mayExist,
      @Option(names = "--discard-data", description = DISCARD) boolean discard)
      throws IOException, GeneralSecurityException, InterruptedException {
    var token = JoinToken.parse(text);
    if (mayExist && isMember(Optional.of(token.name()), address, Optional.of(token.authority()))) {
      return;
    }
    var installation = unjoined(discard, "--discard-data");
    var own =
        OwnAddress.endpoint(
            address.isPresent() ? address.get() : OwnAddress.towards(token.server()));
    installation.change(
        () -> {
          SortedMap<String, String> members;
          try {
            members = MemberJoin.fetch(token, installation.folder());
          } catch (SocketException | SocketTimeoutException | SSLException e) {
            throw new IOException("no connection to " + token.server() + ": " + e.getMessage(), e);
          }
          members.put(token.name(), own);
          if (Collections.frequency(members.values(), own) > 1) {
            throw new IllegalArgumentException(
                "another member has the address "
                    + own
                    + "; invite this machine with that name, or remove that member");
          }
          installation.putStoreAside(out);
          installation.folder().configure(token.name(), members, Instant.now());
        });
    installation.enable(out);
    done(installation, token.name() + " has joined, at " + own + ".");
  }

  @Command(
      name = "recover",
      description = "Makes this member the only one, with the rows of its store or of a backup.")
  void recover(@Mixin Recovery recovery)
      throws IOException, GeneralSecurityException, InterruptedException {
    var installation = Installation.existing(data);
    done(installation, recovery.run(installation, out));
  }

  @Command(
      name = "resync",
      description = "Puts this member's store aside, so that it copies that of the others.")
  void resync() throws IOException, GeneralSecurityException, InterruptedException {
    var installation = Installation.existing(data);
    var members = ListedMembers.of(installation.settings());
    if (members.all().size() < 2) {
      throw new IllegalArgumentException(
          ClusterFolder.MEMBERS
              + " names no other member to copy from; a single controller needs \"heddle recover --from BACKUP\"");
    }
    // Without the cluster's own authority, this command has no certificate for the API.
    if (installation.folder().exists()
        ? !installation.othersHaveMajority()
        : 2 * members.runningOthers().size() <= members.all().size()) {
      throw new IllegalArgumentException(
          "the other members have no majority, so this store may be needed; start the missing ones. If there are none, run \"heddle recover\" on a sound member");
    }
    installation.change(() -> installation.putStoreAside(out));
    done(installation, members.self() + " takes its rows from the other members.");
  }

  @Command(name = "backup", description = "Writes the rows of a stopped store to a file.")
  void backup(
      @Mixin BackupOptions options,
      @Option(names = "--salvage", description = SavedStore.SALVAGE) boolean salvage) {
    options.write(
        Optional.of(ClusterFolder.in(data)),
        () -> {
          var store = new SavedStore(data.resolve("store"));
          var rows = store.read(salvage, out);
          if (store.hasDiverged()) {
            out.println(
                "Warning: this store has diverged from its cluster; prefer that of another member.");
          }
          out.println("The store has revision " + rows.revision() + ".");
          return BackupFile.encode(rows);
        },
        out);
  }

  /** For the start script. */
  @Command(name = "renew", hidden = true)
  void renew() throws IOException, GeneralSecurityException {
    ClusterFolder.in(data).renew(Instant.now());
  }

  /**
   * Returns whether this machine is a member, and refuses one that differs from the given values.
   */
  private boolean isMember(
      Optional<String> name, Optional<String> address, Optional<String> authority)
      throws IOException, GeneralSecurityException {
    var folder = Installation.of(data).folder();
    if (!folder.exists()) {
      return false;
    }
    var member = folder.member();
    var own = folder.members().get(member);
    if (authority.isPresent() && !authority.get().equals(folder.fingerprint())) {
      throw new IllegalArgumentException("this machine is a member of another cluster");
    } else if (!name.orElse(member).equals(member)
        || !address.map(OwnAddress::endpoint).orElse(own).equals(own)) {
      throw new IllegalArgumentException(
          "this machine is another member: " + member + " at " + own);
    }
    out.println(member + " is a member already.");
    return true;
  }

  private Installation unjoined(boolean decided, String options) throws IOException {
    var installation = Installation.of(data);
    var folder = installation.folder();
    if (folder.exists()) {
      throw new IllegalArgumentException(
          "this machine is the member %s already, which --may-exist accepts; to begin anew, stop Heddle and rename %s"
              .formatted(folder.member(), folder.path()));
    }
    if (!decided && installation.mayHaveNetworks()) {
      throw new IllegalArgumentException(
          installation.data() + " may contain networks; add " + options);
    }
    return installation;
  }

  private void done(Installation installation, String message) {
    out.println(message);
    if (!installation.service()) {
      out.println("Start it with \"heddle run\".");
    }
  }
}
