package io.heddle.northbound.client.enrolment;

import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.client.argument.JoinedCluster;
import io.heddle.northbound.recovery.StoreSeed;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsException;
import io.heddle.v1.api.MemberStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/** The controller on this machine: its data folder, and its service if systemd runs it. */
record Installation(Path data, boolean service) {
  private static final Path SERVICE_DATA = Path.of("/var/lib/heddle");
  private static final Path VARIABLES = Path.of("/etc/default/heddle");

  interface Change {
    void run() throws IOException, GeneralSecurityException;
  }

  /** For the commands that set a cluster up. */
  static Installation of(Path named) throws IOException {
    return of(named, "DATA|CLUSTER_MEMBERS?|TLS_\\w+");
  }

  /** Also accepts a cluster that was set up by hand. */
  static Installation existing(Path named) throws IOException {
    return ClusterFolder.in(named).exists() ? of(named) : of(named, "DATA");
  }

  private static Installation of(Path named, String refusedVariables) throws IOException {
    var data =
        Files.isSymbolicLink(named) && !named.equals(SERVICE_DATA)
            ? named.resolveSibling(Files.readSymbolicLink(named))
            : named;
    data = data.toAbsolutePath().normalize();
    boolean service =
        data.equals(SERVICE_DATA) && Files.isDirectory(Path.of("/run/systemd/system"));
    if (service && Files.exists(VARIABLES)) {
      for (var line : Files.readAllLines(VARIABLES, StandardCharsets.ISO_8859_1)) {
        if (line.matches("\\s*HEDDLE_(" + refusedVariables + ")=.+")) {
          throw new IllegalArgumentException(
              VARIABLES
                  + " would override the cluster's settings; remove its line "
                  + line.strip());
        }
      }
    }
    if (!Files.exists(data)) {
      Files.createDirectories(data);
    }
    if (!Files.isWritable(data)) {
      throw new AccessDeniedException(data.toString());
    }
    return new Installation(data, service);
  }

  ClusterFolder folder() {
    return ClusterFolder.in(data);
  }

  Path store() {
    return data.resolve("store");
  }

  /** Returns the variables that name this member and the others. */
  Properties settings() throws IOException {
    if (folder().exists()) {
      return folder().settings();
    }
    var variables = new Properties();
    if (service && Files.exists(VARIABLES)) {
      variables.load(
          new StringReader(
              Files.readString(VARIABLES, StandardCharsets.ISO_8859_1).replaceAll("[\"']", "")));
    }
    variables.putAll(System.getenv());
    return variables;
  }

  /** The name of the member that the store belongs to; empty without a store. */
  Optional<String> storeMember() throws IOException {
    var file = data.resolve("store").resolve("version");
    return Files.exists(file)
        ? Files.readAllLines(file).stream()
            .filter(line -> line.startsWith("member="))
            .map(line -> line.substring("member=".length()))
            .findFirst()
        : Optional.empty();
  }

  /** The package starts a controller at once, so most stores at this point are empty. */
  boolean mayHaveNetworks() {
    if (!Files.exists(data.resolve("store"))) {
      return false;
    }
    if (!service) {
      return true;
    }
    try (var client = new HeddleClient(HeddleClient.DEFAULT_SERVER)) {
      return Schema.rows().kinds().stream()
          .filter(kind -> !kind.observed() && kind.options().getMaxRows() != 1)
          .anyMatch(kind -> !client.northbound().list(kind.name(), List.of()).isEmpty());
    } catch (StatusRuntimeException e) {
      return true;
    }
  }

  /** Whether this member's cluster answers a read, which needs a majority. */
  boolean hasMajority() throws IOException {
    var cluster = JoinedCluster.ofMember(folder());
    try (var client =
        new HeddleClient(cluster.servers(), new Tls(cluster.tls()), Optional.empty())) {
      return !client.northbound().list("Identity", List.of()).isEmpty();
    } catch (StatusRuntimeException | TlsException e) {
      return false;
    }
  }

  /** Whether the other members are a majority, and answer a read. */
  boolean othersHaveMajority() throws IOException {
    var cluster = JoinedCluster.ofMember(folder());
    var self = folder().member();
    for (var server : cluster.members().subList(1, cluster.members().size())) {
      try (var client = new HeddleClient(server, new Tls(cluster.tls()), Optional.empty())) {
        var voters =
            client.cluster().members().getMembersList().stream()
                .filter(MemberStatus::getVotes)
                .toList();
        long others =
            voters.stream().filter(one -> one.getLive() && !one.getName().equals(self)).count();
        if (2 * others > voters.size()
            && !client.northbound().list("Identity", List.of()).isEmpty()) {
          return true;
        }
      } catch (StatusRuntimeException | TlsException e) {
        // The next member may answer.
      }
    }
    return false;
  }

  List<Path> formerStores() throws IOException {
    try (var files = Files.list(data)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("store.old-"))
          .sorted()
          .toList();
    }
  }

  /** Renames the store, so that a mistake loses nothing. */
  void putStoreAside(PrintWriter out) throws IOException {
    if (Files.exists(store())) {
      long number = Instant.now().getEpochSecond();
      while (Files.exists(data.resolve("store.old-" + number))) {
        number++;
      }
      out.println(
          "The former data is in "
              + Files.move(store(), data.resolve("store.old-" + number))
              + ".");
    }
  }

  /**
   * Replaces the store by one that begins with these rows. The old one stays if the disk is full.
   */
  void seedStore(Snapshot rows, PrintWriter out) throws IOException {
    var next = Files.createDirectories(new StoreSeed(store()).next().folder());
    try {
      new StoreSeed(next).write(rows);
    } catch (IOException e) {
      throw new IOException(UnusableFile.unwritable(next, e), e);
    }
    handOver(next);
    putStoreAside(out);
    new StoreSeed(store()).settle();
  }

  /** Stops the service for the change, and starts it again also after a failure. */
  void change(Change change) throws IOException, GeneralSecurityException, InterruptedException {
    systemctl("stop");
    var lock = data.resolve("lock");
    try (var channel =
        FileChannel.open(
            lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      if (channel.tryLock() == null) {
        throw new IllegalArgumentException(
            "a controller runs with the data in " + data + "; stop it first");
      }
      if (Files.isSymbolicLink(folder().path())) {
        throw new IllegalArgumentException(folder().path() + " must not be a link");
      }
      Files.createDirectories(
          folder().path(),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      try {
        folder().clearIfIncomplete();
        new StoreSeed(store()).settle();
        change.run();
      } finally {
        folder().clearIfIncomplete();
        handOver(lock);
        handOver(folder().path());
      }
    } catch (IOException | GeneralSecurityException | RuntimeException failure) {
      // A damaged store does not start, and that must not hide this failure.
      try {
        systemctl("start");
      } catch (IllegalArgumentException e) {
        failure.addSuppressed(e);
      }
      throw failure;
    }
    systemctl("start");
  }

  /**
   * Makes the member return after a reboot, because an RPM does not enable its service. A failure
   * is only a warning: the member runs, and /etc may be read-only.
   */
  void enable(PrintWriter out) throws IOException, InterruptedException {
    try {
      systemctl("enable");
    } catch (IllegalArgumentException e) {
      out.println("Warning: the service cannot be enabled, so it may not start after a reboot.");
    }
  }

  /** Gives files to the owner of the data folder. */
  private void handOver(Path top) throws IOException {
    var owner = Files.getOwner(data);
    try (var files = Files.walk(top)) {
      for (var file : files.toList()) {
        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .setOwner(owner);
      }
    }
  }

  private void systemctl(String verb) throws IOException, InterruptedException {

    if (service
        && new ProcessBuilder("systemctl", "--quiet", verb, "heddle").inheritIO().start().waitFor()
            != 0) {
      throw new IllegalArgumentException(
          "\"systemctl " + verb + " heddle\" has failed;  \"systemctl status heddle\" shows why");
    }
  }
}
