package io.heddle.northbound.client;

import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.FailedException;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.migration.follower.OvnConnections;
import io.heddle.northbound.ovsdb.client.DatabaseAddress;
import io.heddle.northbound.ovsdb.client.DatabaseFile;
import io.heddle.northbound.ovsdb.client.DatabaseRows;
import io.heddle.northbound.ovsdb.client.Replica;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.tls.Tls;
import io.heddle.v1.api.StartMigrationRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for connections to OVN's databases, which have their own certificates. */
final class OvnOptions {
  @Option(
      names = "--ovn-certificate",
      paramLabel = "FILE",
      description = "the certificate for ssl: addresses of OVN")
  private String certificate = "";

  @Option(names = "--ovn-key", paramLabel = "FILE", description = "its private key")
  private String key = "";

  @Option(
      names = "--ovn-ca",
      paramLabel = "FILE",
      description = "the CA that has signed the certificates of OVN's databases")
  private String authorities = "";

  OvnOptions() {}

  /** The controller reads the files, and it has another working directory. */
  StartMigrationRequest.Builder request() {
    return StartMigrationRequest.newBuilder()
        .setCertificate(absolute(certificate))
        .setPrivateKey(absolute(key))
        .setAuthorities(absolute(authorities));
  }

  private static String absolute(String file) {
    return file.isEmpty() ? file : Path.of(file).toAbsolutePath().toString();
  }

  /**
   * Reads a database from a server or a file.
   *
   * @param source addresses, or the name of a file
   */
  DatabaseRows read(String database, String source, DatabaseRows.Choice choice) {
    return DatabaseAddress.isMeant(source)
        ? fromServer(database, source, choice)
        : fromFile(database, source, choice);
  }

  private DatabaseRows fromServer(String database, String addresses, DatabaseRows.Choice choice) {
    Optional<Tls> tls;
    try {
      DatabaseAddress.parse(addresses);
      tls = OvnConnections.tls(certificate, key, authorities);
    } catch (IOException e) {
      throw CommandFailure.invalid(e.getMessage());
    }
    try (var replica = Replica.open(database, addresses, tls, choice)) {
      return replica.rows();
    } catch (IOException e) {
      throw new FailedException(
          ErrorMessages.UNAVAILABLE, List.of(database + " cannot be read at " + e.getMessage()));
    }
  }

  private static DatabaseRows fromFile(String database, String name, DatabaseRows.Choice choice) {
    String fault;
    try {
      var rows = DatabaseFile.read(Path.of(name), choice);
      if (rows.schema().name().equals(database)) {
        return rows;
      }
      fault = name + " contains " + rows.schema().name() + ", not " + database;
    } catch (IOException e) {
      fault = UnusableFile.unreadable(Path.of(name), e);
    }
    throw CommandFailure.invalid(fault);
  }
}
