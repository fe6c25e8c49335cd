package io.heddle.northbound.http;

import com.google.protobuf.ByteString;
import io.heddle.northbound.access.Credentials;
import io.heddle.tls.TlsFailure;
import io.heddle.tls.TlsPeer;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests of one connection, one at a time. Its state belongs to the I/O thread. */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
  private static final String BEARER = "Bearer ";

  private final SocketChannel channel;
  private final InetSocketAddress remote;
  private final OpenConnections connections;
  private final ThreadPoolExecutor workers;
  private final HttpService handler;
  private final Duration requestTime;
  private Future<?> timer = CompletableFuture.completedFuture(null);
  private Runnable work = () -> {};

  /** From a request until its response is sent. */
  private boolean answering;

  /** Whether the connection ends after the present response. */
  private boolean last;

  private int unsent;

  /** A request with a body that has not arrived completely. */
  private record Arriving(HttpCall call, int most, ByteString.Output body) {}

  private Optional<Arriving> arriving = Optional.empty();
  private int received;
  private final QueuedExchange.Connection responses = new Responses();
  private Optional<QueuedExchange> exchange = Optional.empty();
  private boolean streaming;

  HttpConnection(
      SocketChannel channel,
      OpenConnections connections,
      ThreadPoolExecutor workers,
      HttpService handler,
      Duration requestTime) {
    this.requestTime = requestTime;
    this.channel = channel;
    this.remote = channel.remoteAddress();
    this.connections = connections;
    this.workers = workers;
    this.handler = handler;
  }

  InetAddress client() {
    return remote.getAddress();
  }

  boolean isAnswering() {
    return answering;
  }

  /** The size of the response that the client has not taken completely. */
  int unsent() {
    return unsent;
  }

  /** The size of the body of the unanswered request. */
  int received() {
    return received;
  }

  /** Closes the socket at once. A regular end of TLS would wait for the client. */
  void abort() {
    connections.remove(this);
    if (channel.isOpen()) {
      var unused = channel.pipeline().firstContext().close();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    after(requestTime, this::abort);
    connections.add(this);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    timer.cancel(false);
    workers.remove(work);
    connections.remove(this);
    exchange.ifPresent(QueuedExchange::clientIsGone);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      last = true;
      if (!answering
          || streaming
          || arriving.isPresent()
          || exchange.filter(QueuedExchange::isWaiting).isPresent()) {
        abort();
      }
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("Closed the HTTP connection from {}: {}", remote, TlsFailure.words(cause));
    abort();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
    if (message instanceof HttpContent piece) {
      arriving.ifPresent(request -> add(request, piece));
    }
    if (!(message instanceof HttpRequest request) || last) {
      return;
    }
    if (answering) {
      // A client that pipelines repeats the unanswered requests (RFC 9112, section 9.3.2).
      last = true;
      return;
    }
    answering = true;
    last =
        !HttpUtil.isKeepAlive(request)
            || !request.protocolVersion().isKeepAliveDefault()
            || HttpUtil.is100ContinueExpected(request);
    call(request)
        .ifPresentOrElse(
            call -> begin(call, request),
            () -> refuse(400, "The request is invalid or too large.\n"));
  }

  private void begin(HttpCall call, HttpRequest request) {
    int most = handler.bodyBytes(call);
    if (most == HttpService.NO_BODY) {
      enqueue(call, ByteString.EMPTY);
    } else if (HttpUtil.getContentLength(request, 0L) > most) {
      refuseBody(most);
    } else {
      arriving = Optional.of(new Arriving(call, most, ByteString.newOutput()));
      after(HttpLimits.RESPONSE_TIME, this::abort);
      if (HttpUtil.is100ContinueExpected(request)) {
        var unused =
            channel.writeAndFlush(
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
      }
    }
  }

  private void add(Arriving request, HttpContent piece) {
    var bytes = ByteBufUtil.getBytes(piece.content());
    request.body().write(bytes, 0, bytes.length);
    received = request.body().size();
    if (!piece.decoderResult().isSuccess()) {
      refuse(400, "The body is incomplete.\n");
    } else if (received > request.most()) {
      refuseBody(request.most());
    } else if (received > HttpLimits.SMALL_BODY_BYTES && connections.isFull()) {
      refuse(503, "The server is busy; try again.\n");
    } else if (piece instanceof LastHttpContent) {
      arriving = Optional.empty();
      enqueue(request.call(), request.body().toByteString());
    }
  }

  private void refuseBody(int most) {
    refuse(413, "The body has more than " + most + " bytes.\n");
  }

  private Optional<HttpCall> call(HttpRequest request) {
    var headers = new HashMap<String, List<String>>();
    for (var header : request.headers()) {
      headers
          .computeIfAbsent(header.getKey().toLowerCase(Locale.ROOT), name -> new ArrayList<>())
          .add(header.getValue());
    }
    try {
      return Optional.of(new URI(request.uri()))
          .filter(uri -> request.decoderResult().isSuccess() && uri.getPath() != null)
          .map(uri -> new HttpCall(request.method().name(), uri, headers, credentials(request)));
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  private Credentials credentials(HttpRequest request) {
    var peer =
        Optional.ofNullable(channel.pipeline().get(SslHandler.class))
            .map(tls -> TlsPeer.of(tls.engine().getSession()).orElse(TlsPeer.ANONYMOUS));
    var token =
        Optional.ofNullable(request.headers().get("Authorization"))
            .filter(header -> header.regionMatches(true, 0, BEARER, 0, BEARER.length()))
            .map(header -> header.substring(BEARER.length()).strip());
    return new Credentials(peer, token, Optional.of(remote));
  }

  private void enqueue(HttpCall call, ByteString body) {
    var response = new QueuedExchange(channel, responses);
    exchange = Optional.of(response);
    work = () -> answer(call, body, response);
    after(
        HttpLimits.QUEUE_TIME,
        () -> {
          if (workers.remove(work)) {
            refuse(503, "The server is busy; try again.\n");
          }
        });
    workers.execute(work);
  }

  private void answer(HttpCall call, ByteString body, HttpExchange response) {
    try {
      handler.answer(call, body, response);
    } catch (RuntimeException | LinkageError fault) {
      LOG.error("A request for {} failed", call.uri().getRawPath(), fault);
      response.reply(HttpReply.text(500, "Internal fault; see Heddle's log."));
    }
  }

  private void refuse(int status, String why) {
    last = true;
    arriving = Optional.empty();
    send(HttpReply.text(status, why));
  }

  private void send(HttpReply reply) {
    if (!channel.isOpen()) {
      return;
    }
    var status = HttpResponseStatus.valueOf(reply.status());
    var body = Unpooled.wrappedBuffer(reply.body().asReadOnlyByteBuffer());
    var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
    addHeaders(reply, response);
    if (!status.equals(HttpResponseStatus.NOT_MODIFIED)) {
      response.headers().set("Content-Length", reply.body().size());
    }
    connections.responding(this);
    unsent = reply.body().size();
    after(HttpLimits.RESPONSE_TIME, this::abort);
    var unused = channel.writeAndFlush(response).addListener(written -> sent(written.isSuccess()));
  }

  private void addHeaders(HttpReply reply, HttpResponse response) {
    reply.headers().forEach(response.headers()::set);
    response.headers().set("Date", DateFormatter.format(Date.from(Instant.now())));
    HttpUtil.setKeepAlive(response, !last);
  }

  private final class Responses implements QueuedExchange.Connection {
    @Override
    public void reply(HttpReply reply) {
      send(reply);
    }

    @Override
    public void stream(HttpReply piece, Runnable taken) {
      if (!streaming) {
        streaming = true;
        var head =
            new DefaultHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(piece.status()));
        addHeaders(piece, head);
        HttpUtil.setTransferEncodingChunked(head, true);
        var unused = channel.write(head);
      }
      connections.responding(HttpConnection.this);
      unsent += piece.body().size();
      after(HttpLimits.RESPONSE_TIME, HttpConnection.this::abort);
      var content =
          new DefaultHttpContent(Unpooled.wrappedBuffer(piece.body().asReadOnlyByteBuffer()));
      var unused =
          channel
              .writeAndFlush(content)
              .addListener(
                  written -> {
                    unsent -= piece.body().size();
                    if (unsent == 0 && streaming) {
                      timer.cancel(false);
                    }
                    taken.run();
                  });
    }

    @Override
    public void endStream() {
      streaming = false;
      after(HttpLimits.RESPONSE_TIME, HttpConnection.this::abort);
      var unused =
          channel
              .writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
              .addListener(written -> sent(written.isSuccess()));
    }
  }

  private void sent(boolean completely) {
    exchange = Optional.empty();
    work = () -> {};
    received = 0;
    answering = false;
    unsent = 0;
    if (completely && !last) {
      after(HttpLimits.IDLE, this::abort);
    } else {
      var unused = channel.close();
    }
  }

  /** Replaces the connection's only timer. */
  private void after(Duration time, Runnable task) {
    timer.cancel(false);
    timer = channel.eventLoop().schedule(task, time.toNanos(), TimeUnit.NANOSECONDS);
  }
}
