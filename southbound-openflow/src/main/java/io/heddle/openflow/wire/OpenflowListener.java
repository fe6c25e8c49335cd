package io.heddle.openflow.wire;

import io.heddle.runtime.Pool;
import io.heddle.tls.Handshakes;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsFailure;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.opendaylight.openflowjava.protocol.api.connection.ConnectionAdapter;
import org.opendaylight.openflowjava.protocol.api.connection.SwitchConnectionHandler;
import org.opendaylight.openflowjava.protocol.api.keys.MessageCodeKey;
import org.opendaylight.openflowjava.protocol.api.keys.TypeToClassKey;
import org.opendaylight.openflowjava.protocol.impl.core.PipelineHandlers;
import org.opendaylight.openflowjava.protocol.impl.core.TcpChannelInitializer;
import org.opendaylight.openflowjava.protocol.impl.deserialization.DeserializationFactory;
import org.opendaylight.openflowjava.protocol.impl.deserialization.DeserializerRegistryImpl;
import org.opendaylight.openflowjava.protocol.impl.serialization.SerializationFactory;
import org.opendaylight.openflowjava.protocol.impl.serialization.SerializerRegistryImpl;
import org.opendaylight.yangtools.yang.common.Uint8;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener that switches connect to. Only this package depends on openflowjava and Netty. */
final class OpenflowListener implements SwitchSockets.Listening {
  private static final Logger LOG = LoggerFactory.getLogger(OpenflowListener.class);
  private static final AttributeKey<NettyChannel> LINE =
      AttributeKey.valueOf(OpenflowListener.class, "line");
  private static final int SECONDS_TO_CLOSE = 5;
  private static final int MESSAGE_TYPES = 256;
  private static final int NEWEST_VERSION = 255;

  /** These threads only transfer bytes. */
  private static final int IO_THREADS = 2;

  /** Messages that follow each other closely share a TLS record and a system call. */
  private static final int WRITES_PER_FLUSH = 16;

  private final EventLoopGroup threads =
      new MultiThreadIoEventLoopGroup(
          IO_THREADS,
          new DefaultThreadFactory("heddle-openflow-io", true),
          NioIoHandler.newFactory());
  private final DefaultChannelGroup channels =
      new DefaultChannelGroup("openflow", GlobalEventExecutor.INSTANCE);
  private final int port;

  /** See {@link SwitchSockets#listen}. */
  static OpenflowListener open(
      InetSocketAddress address,
      Optional<Tls> tls,
      Pool pool,
      Function<OpenflowChannel, ChannelReceiver> receiverFactory)
      throws ListenException {
    return new OpenflowListener(address, tls, pool, receiverFactory);
  }

  private OpenflowListener(
      InetSocketAddress address,
      Optional<Tls> tls,
      Pool pool,
      Function<OpenflowChannel, ChannelReceiver> receiverFactory)
      throws ListenException {
    var bound =
        new ServerBootstrap()
            .group(threads)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .childHandler(new Initializer(channels, tls, pool, receiverFactory))
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      close();
      throw new ListenException(address, bound.cause());
    }
    port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }

  @Override
  public int port() {
    return port;
  }

  /** The end of the threads closes the listening socket. */
  @Override
  public void close() {
    var _ = channels.close();
    var ended = threads.shutdownGracefully(0, SECONDS_TO_CLOSE, TimeUnit.SECONDS);
    if (!ended.awaitUninterruptibly(SECONDS_TO_CLOSE, TimeUnit.SECONDS)) {
      LOG.warn("could not close the OpenFlow listener");
    }
  }

  /** Builds the library's pipeline for a connection, with a {@link OpenflowChannel} at its end. */
  private static final class Initializer extends TcpChannelInitializer {
    private final Optional<Tls> tls;

    Initializer(
        DefaultChannelGroup channels,
        Optional<Tls> tls,
        Pool pool,
        Function<OpenflowChannel, ChannelReceiver> receiverFactory) {
      super(
          channels,
          (channel, address, useBarrier, queueSize) -> {
            var line = new NettyChannel(channel, pool.serial(), receiverFactory);
            channel.attr(LINE).set(line);
            return line;
          });
      this.tls = tls;
      setSwitchConnectionHandler(new AcceptAll());
      setSerializationFactory(serialization());
      setDeserializationFactory(deserialization());
    }

    @Override
    protected void initChannel(SocketChannel channel) {
      super.initChannel(channel);
      var line = channel.attr(LINE).get();
      channel.pipeline().addFirst(new ErrorHandler(line));
      var frames = PipelineHandlers.OF_FRAME_DECODER.name();
      channel.pipeline().replace(frames, frames, new FrameDecoder());
      channel.pipeline().addAfter(frames, "guard", new ProtocolGuard(line));
      channel.pipeline().addLast(new FlushConsolidationHandler(WRITES_PER_FLUSH, true));
      tls.ifPresent(t -> encrypt(channel, t, line));
      line.begin();
    }

    /**
     * Adds TLS. The library's own TLS support reads the key stores again for each connection and
     * does not report failed handshakes. Messages wait until the handshake is complete, so the time
     * limit of the OpenFlow handshake covers it too.
     */
    private static void encrypt(SocketChannel channel, Tls tls, NettyChannel line) {
      var handshake = tls.handshakes().begin(line::failForNow);
      var handler = new SslHandler(tls.accepting(), handshake);
      var counter = new ByteCounter(handshake);
      handler.setHandshakeTimeoutMillis(0);
      channel.closeFuture().addListener(closed -> handshake.closed());
      handler
          .handshakeFuture()
          .addListener(
              done -> {
                if (done.isSuccess()) {
                  handshake.completed();
                  channel.pipeline().remove(counter);
                  tls.hosts()
                      .refusal(channel, line.peer().orElseThrow(), line::fail)
                      .ifPresent(line::fail);
                  channel.closeFuture().addListener(closed -> tls.hosts().closed(channel));
                } else if (TlsFailure.isRefusal(done.cause())) {
                  line.fail(TlsFailure.words(done.cause()));
                } else {
                  line.failForNow(TlsFailure.words(done.cause()));
                }
              });
      line.secured(handler, handshake);
      channel.pipeline().addFirst(counter, handler);
    }

    private static SerializationFactory serialization() {
      var registry = new SerializerRegistryImpl();
      registry.init();
      return new SerializationFactory(registry);
    }

    private static DeserializationFactory deserialization() {
      var registry = new DeserializerRegistryImpl();
      registry.init();
      var factory = new DeserializationFactory(registry);
      for (int version = 1; version <= NEWEST_VERSION; version++) {
        receive(registry, factory, version, 0);
      }
      for (int type = 1; type < MESSAGE_TYPES; type++) {
        receive(registry, factory, RawMessages.OPENFLOW_13.intValue(), type);
      }
      return factory;
    }

    private static void receive(
        DeserializerRegistryImpl registry, DeserializationFactory factory, int version, int type) {
      var number = Uint8.valueOf(version);
      factory.registerMapping(new TypeToClassKey(number, type), RawMessages.class);
      registry.registerDeserializer(
          new MessageCodeKey(number, type, RawMessages.class), RawMessages.deserializer(version));
    }
  }

  /** Reports the bytes that arrive during a handshake. */
  private static final class ByteCounter extends ChannelInboundHandlerAdapter {
    private final Handshakes.Handshake handshake;

    ByteCounter(Handshakes.Handshake handshake) {
      this.handshake = handshake;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      handshake.received(((ByteBuf) bytes).readableBytes());
      context.fireChannelRead(bytes);
    }
  }

  private record AcceptAll() implements SwitchConnectionHandler {
    @Override
    public void onSwitchConnected(ConnectionAdapter connection) {}

    @Override
    public boolean accept(InetAddress address) {
      return true;
    }
  }

  /** Handles broken connections, which are common; the library would log each at length. */
  private static final class ErrorHandler extends ChannelInboundHandlerAdapter {
    private final OpenflowChannel line;

    ErrorHandler(OpenflowChannel line) {
      this.line = line;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      line.close(NettyChannel.words(cause));
    }
  }
}
