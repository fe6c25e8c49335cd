package io.heddle.northbound.grpc;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.heddle.northbound.access.ConsoleSocket;
import io.heddle.northbound.access.ConsoleUser;
import io.heddle.northbound.access.Credentials;
import io.heddle.northbound.access.Endpoint;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves the API at the {@link ConsoleSocket}. The console thereby needs no certificate and no
 * role, and works while other clients use up the API's connections.
 */
final class ConsoleServer {
  private static final Metadata.Key<byte[]> USER =
      Metadata.Key.of(ConsoleSocket.USER_HEADER, Metadata.BINARY_BYTE_MARSHALLER);

  private ConsoleServer() {}

  /**
   * @param shared adds the services and threads of the API
   */
  static Server start(Path file, Endpoint endpoint, Consumer<NettyServerBuilder> shared)
      throws IOException {
    // A socket's file outlasts its server.
    Files.deleteIfExists(file);
    try (var socket = new ConsoleSocket(file)) {
      var builder =
          NettyServerBuilder.forAddress(socket.address())
              .channelType(NioServerDomainSocketChannel.class)
              // gRPC sets this option, which Unix sockets lack.
              .withChildOption(ChannelOption.SO_KEEPALIVE, null)
              .intercept(new Caller.Admission(endpoint, (call, headers) -> credentials(headers)));
      shared.accept(builder);
      return builder.build().start();
    }
  }

  private static Credentials credentials(Metadata headers) {
    var name = Optional.ofNullable(headers.get(USER)).orElse(new byte[0]);
    var user = new ConsoleUser(new String(name, StandardCharsets.UTF_8));
    return new Credentials(Optional.empty(), Optional.empty(), Optional.of(user));
  }
}
