package io.heddle.northbound.client.argument;

import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.connection.PageRelay;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsException;
import io.heddle.tls.TlsFiles;
import io.heddle.tls.TlsFiles.Source;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

/**
 * The TLS options. TLS needs all three files; without any of them the client uses those of the
 * cluster that this machine has joined, or plain TCP.
 */
public final class TlsOptions {
  @Option(
      names = "--ca",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      defaultValue = "${env:HEDDLE_CA:-}",
      description = "use TLS, and trust controllers with certificates from these CAs")
  private String ca;

  @Option(
      names = "--certificate",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      defaultValue = "${env:HEDDLE_CERTIFICATE:-}",
      description = "the client's certificate")
  private String certificate;

  @Option(
      names = "--key",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      defaultValue = "${env:HEDDLE_KEY:-}",
      description = "the certificate's private key (defaults: $HEDDLE_CA and so on)")
  private String key;

  @Option(
      names = "--server-name",
      scope = ScopeType.INHERIT,
      paramLabel = "NAME",
      defaultValue = "${env:HEDDLE_SERVER_NAME:-}",
      description = "the name in the controller's certificate, if it is not HOST")
  private String serverName;

  public TlsOptions() {}

  /**
   * @param token authenticates the client, in addition to its certificate
   */
  public HeddleClient connect(String server, Optional<String> token, CommandLine command) {
    var login = login(server, token, command);
    return login
        .tls()
        .map(tls -> new HeddleClient(server, tls, login.serverName(), token))
        .orElseGet(() -> new HeddleClient(server, token));
  }

  public PageRelay.Login login(String server, Optional<String> token, CommandLine command) {
    var files =
        Stream.of(ca, certificate, key).allMatch(String::isEmpty)
            ? JoinedCluster.find()
                .filter(joined -> joined.hasMember(server))
                .map(JoinedCluster::tls)
            : Optional.of(
                new TlsFiles(
                    source(command, "--certificate", certificate),
                    source(command, "--key", key),
                    source(command, "--ca", ca)));
    try {
      return new PageRelay.Login(
          files.isEmpty() ? Optional.empty() : Optional.of(new Tls(files.get())),
          Optional.of(serverName).filter(name -> !name.isEmpty()),
          token);
    } catch (TlsException e) {
      throw new ParameterException(command, e.getMessage(), e);
    }
  }

  private static Source source(CommandLine command, String option, String file) {
    if (file.isEmpty()) {
      throw new ParameterException(command, "TLS also needs " + option);
    }
    return new Source(option, Path.of(file));
  }
}
