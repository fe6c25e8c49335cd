package io.heddle.northbound.client.console;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.access.ConsoleSocket;
import io.heddle.northbound.client.Heddlectl;
import io.heddle.northbound.client.argument.Connector;
import io.heddle.northbound.client.argument.JoinedCluster;
import io.heddle.northbound.client.connection.PageRelay;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.FailedException;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Reaches the console's member through its {@link ConsoleSocket}. */
@Command(name = "heddle-console", addMethodSubcommands = false)
final class OwnMember implements Connector {
  private static final Metadata.Key<byte[]> USER =
      Metadata.Key.of(ConsoleSocket.USER_HEADER, Metadata.BINARY_BYTE_MARSHALLER);

  /** Shared by all commands of the process. */
  private static final class Sockets {
    static final EventLoopGroup THREAD =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("heddle-console-io", true), NioIoHandler.newFactory());

    private static final Map<Path, ConsoleSocket> OPEN = new HashMap<>();

    static synchronized UnixDomainSocketAddress address(Path file) throws IOException {
      if (!OPEN.containsKey(file)) {
        OPEN.put(file, new ConsoleSocket(file));
      }
      return OPEN.get(file).address();
    }
  }

  private final Path data;
  private final String user;
  private final boolean terminal;

  OwnMember(Path data, String user, boolean terminal) {
    this.data = data;
    this.user = user;
    this.terminal = terminal;
  }

  /** The members as {@code heddlectl} on this machine knows them, with this member first. */
  @Override
  public String server() {
    return JoinedCluster.find().map(JoinedCluster::servers).orElse(HeddleClient.DEFAULT_SERVER);
  }

  @Override
  public String serverName() {
    return "this member";
  }

  @Override
  public boolean isTerminal() {
    return terminal;
  }

  @Override
  public HeddleClient connect(CommandLine command) {
    var stale = new StaleReads(command.getErr());
    var client = open(stale);
    if (command.getCommandName().endsWith("export")) {
      // Applied later, a file of outdated rows would undo changes.
      return client;
    }
    try {
      stale.unlessMajority(client.cluster().members());
      return client;
    } catch (StatusRuntimeException e) {
      // The command reports this at its own first call, or waits for the member.
      return client;
    }
  }

  /** {@code doctor} and {@code report} also ask the other members. */
  @Override
  public HeddleClient connect(CommandLine command, String servers) {
    return servers.equals(ownAddress()) ? connect(command) : heddlectl().connect(command, servers);
  }

  @Override
  public PageRelay.Login login(CommandLine command) {
    return heddlectl().login(command);
  }

  private static Connector heddlectl() {
    return CommandLine.populateCommand(new CommandLine(Heddlectl.class).<Connector>getCommand());
  }

  private String ownAddress() {
    return server().split(",", -1)[0];
  }

  private HeddleClient open(ClientInterceptor reads) {
    var headers = new Metadata();
    headers.put(USER, user.getBytes(StandardCharsets.UTF_8));
    try {
      return new HeddleClient(
          ownAddress(),
          NettyChannelBuilder.forAddress(Sockets.address(ConsoleSocket.in(data)))
              .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
              .eventLoopGroup(Sockets.THREAD)
              // gRPC sets this option, which Unix sockets lack.
              .withOption(ChannelOption.SO_KEEPALIVE, null)
              // A pool would keep its memory in the controller's process.
              .withOption(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
              .overrideAuthority("console")
              .usePlaintext()
              .intercept(MetadataUtils.newAttachHeadersInterceptor(headers), reads));
    } catch (IOException e) {
      throw new FailedException(
          ErrorMessages.UNAVAILABLE, List.of("no answer from this member: " + e.getMessage()));
    }
  }
}
