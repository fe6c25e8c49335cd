package io.heddle.northbound.migration.follower;

import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OvsdbError;
import io.heddle.northbound.ovsdb.client.Replica;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsException;
import io.heddle.tls.TlsFiles;
import io.heddle.tls.TlsFiles.Source;
import io.heddle.v1.Migration;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Live copies of OVN's two databases. */
public record OvnConnections(Replica northbound, Replica southbound) implements AutoCloseable {
  /**
   * Connects to the addresses of a migration and reads the rows.
   *
   * @param news see {@link Replica#open}
   */
  public static OvnConnections open(Migration migration, Replica.Indexes indexes, Runnable news)
      throws IOException {
    var tls =
        tls(migration.getCertificate(), migration.getPrivateKey(), migration.getAuthorities());
    var northbound =
        Replica.open(
            OvnNetwork.NORTHBOUND,
            migration.getNorthbound(),
            tls,
            OvnNetwork.NORTHBOUND_ROWS,
            indexes,
            news);
    try {
      return new OvnConnections(
          northbound,
          Replica.open(
              OvnNetwork.SOUTHBOUND,
              migration.getSouthbound(),
              tls,
              OvnNetwork.SOUTHBOUND_ROWS,
              indexes,
              news));
    } catch (IOException e) {
      northbound.close();
      throw e;
    }
  }

  /** Reads the PEM files with these names; empty if all names are. */
  public static Optional<Tls> tls(String certificate, String key, String authorities)
      throws IOException {
    var names = List.of(certificate, key, authorities);
    if (names.stream().allMatch(String::isEmpty)) {
      return Optional.empty();
    } else if (names.contains("")) {
      throw new IOException("TLS needs --ovn-certificate, --ovn-key and --ovn-ca");
    }
    try {
      return Optional.of(
          new Tls(
              new TlsFiles(
                  new Source("--ovn-certificate", Path.of(certificate)),
                  new Source("--ovn-key", Path.of(key)),
                  new Source("--ovn-ca", Path.of(authorities)))));
    } catch (TlsException | InvalidPathException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  public OvnNetwork network() {
    return new OvnNetwork(northbound.rows(), southbound.rows());
  }

  /**
   * Returns why Heddle cannot write for other chassis than its certificate names, if so. The
   * transaction that finds this out aborts itself.
   */
  public Optional<String> readOnly() throws IOException {
    var name = io.vavr.collection.HashMap.of("name", Values.text(UUID.randomUUID().toString()));
    var insert = new Operation.Insert(OvnNetwork.CHASSIS_PRIVATE, UUID.randomUUID(), name);
    return southbound
        .transact(List.of(insert, new Operation.Abort()))
        .filter(error -> !error.startsWith(OvsdbError.ABORTED));
  }

  @Override
  public void close() {
    northbound.close();
    southbound.close();
  }
}
