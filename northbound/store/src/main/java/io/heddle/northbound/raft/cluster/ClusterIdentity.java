package io.heddle.northbound.raft.cluster;

import io.heddle.northbound.raft.log.DurableFiles;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;

/** The cluster to which the data of a folder belongs. Written before the first entry of the log. */
public record ClusterIdentity(UUID cluster, Stage stage) {
  public enum Stage {
    /** The first member proposes this new cluster to the others; nothing is in any log yet. */
    PROPOSED,
    /** This member has accepted the proposal. */
    ACCEPTED,
    /** This member belongs to the cluster: its log holds all entries that it has acknowledged. */
    FOUNDED,
    /** This member joins an existing cluster and must fetch all data first. */
    JOINING
  }

  private static final String FILE = "cluster";

  public boolean founded() {
    return stage == Stage.FOUNDED;
  }

  /**
   * Reads the cluster file; empty if there is none.
   *
   * @param folder the member's data folder, not that of its log
   * @throws StoreOpenException if the file is invalid
   */
  public static Optional<ClusterIdentity> read(Path folder) throws IOException {
    var file = folder.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try (var reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      var found = new Properties();
      found.load(reader);
      return Optional.of(
          new ClusterIdentity(
              UUID.fromString(found.getProperty("id", "")),
              Stage.valueOf(found.getProperty("stage", ""))));
    } catch (IllegalArgumentException e) {
      throw new StoreOpenException(Reason.DAMAGED, file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Writes the cluster file, which is on disk when this returns. */
  public void write(Path folder) throws IOException {

    var text = "# The cluster whose data this folder holds.\nid=%s\nstage=%s\n";
    DurableFiles.replace(
        folder.resolve(FILE), text.formatted(cluster, stage).getBytes(StandardCharsets.UTF_8));
  }
}
