package io.heddle.northbound.client.argument;

import com.google.protobuf.ByteString;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.client.file.BackupFile;
import io.heddle.northbound.client.file.CommandFiles;
import io.heddle.northbound.failure.CommandFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The file and the options of {@code heddlectl backup} and {@code heddle backup}. */
public final class BackupOptions {
  @Parameters(paramLabel = "FILE", description = "the file; an existing one is replaced")
  private Path file;

  @Option(
      names = "--with-keys",
      description =
          "on a member: add the cluster's CA, which \"heddle recover\" needs on a new machine;"
              + " needs --passphrase-file or --unencrypted")
  private boolean withKeys;

  @Option(
      names = "--unencrypted",
      description = "write the CA without a passphrase; any reader can then control the cluster")
  private boolean unencrypted;

  @Mixin private PassphraseOption passphrase = new PassphraseOption();

  /** Fetches a file with all rows. */
  public interface RowSource {
    ByteString fetch() throws IOException;
  }

  public BackupOptions() {}

  /**
   * @param folder that of the member on this machine, if the rows are those of its cluster
   */
  public void write(Optional<ClusterFolder> folder, RowSource rows, PrintWriter out) {
    CommandFiles.refuseFolder(file.toAbsolutePath().toString());
    if (withKeys && folder.filter(ClusterFolder::exists).isEmpty()) {
      throw CommandFailure.refused(
          "--with-keys works only as root on a member that \"heddle create\" or \"heddle join\" has set up, and for its own cluster");
    }
    var secret = passphrase.read();
    if (secret.isPresent() && unencrypted) {
      throw CommandFailure.invalid("give either --passphrase-file or --unencrypted");
    }
    if (withKeys && secret.isEmpty() && !unencrypted) {
      throw CommandFailure.invalid(
          "any reader of the CA can control the cluster; add --passphrase-file FILE, or --unencrypted");
    }
    try {
      var backup =
          new BackupFile(rows.fetch(), withKeys ? folder.orElseThrow().backUp() : Map.of());
      out.printf("Wrote %,d bytes to %s.%n", backup.write(file, secret), file);
    } catch (IOException e) {
      throw CommandFailure.refused("no backup was written: " + e.getMessage());
    }
  }
}
