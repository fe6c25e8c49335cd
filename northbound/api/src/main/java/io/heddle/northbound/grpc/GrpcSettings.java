package io.heddle.northbound.grpc;

import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.authority.Enrolment;
import io.heddle.tls.Tls;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The address, encryption, permissions and limits of the gRPC API.
 *
 * @param host the address to bind, "127.0.0.1" by default
 * @param port the TCP port, or 0 for any free port
 * @param tls empty for plain TCP
 * @param access the roles of clients
 * @param program what clients learn about this program
 * @param enrolment empty unless the cluster has an authority of its own
 */
@RecordBuilder
public record GrpcSettings(
    String host,
    int port,
    Optional<Tls> tls,
    AccessControl access,
    ApiLimits limits,
    Program program,
    Optional<Enrolment> enrolment)
    implements GrpcSettingsBuilder.With {
  /**
   * A running Heddle.
   *
   * @param version empty if it is not known
   * @param log the file with its messages; empty if there is none
   * @param managerPort the port on which it listens for hosts' OVSDB; 0 if it is not known
   * @param managerTls whether hosts need TLS there
   */
  public record Program(String version, Optional<Path> log, int managerPort, boolean managerTls) {
    public static final Program UNKNOWN = new Program("", Optional.empty(), 0, false);
  }

  public static final int DEFAULT_PORT = 50051;

  public static final GrpcSettings DEFAULT =
      new GrpcSettings(
          "127.0.0.1",
          DEFAULT_PORT,
          Optional.empty(),
          AccessControl.withoutFile(),
          ApiLimits.DEFAULT);

  public GrpcSettings(
      String host, int port, Optional<Tls> tls, AccessControl access, ApiLimits limits) {
    this(host, port, tls, access, limits, Program.UNKNOWN, Optional.empty());
  }

  InetSocketAddress address() {
    return new InetSocketAddress(host, port);
  }
}
