package io.heddle.northbound.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Speaks HTTP/2 (RFC 9113) frame by frame, so that it can send half a message, which gRPC's own
 * client never does. It sends less than the server's flow-control windows allow.
 */
final class FrameClient implements AutoCloseable {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int ACKNOWLEDGED = 1;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;

  private final Socket socket;
  private final DataOutputStream out;
  private final Thread reader = new Thread(this::read, "frames");
  private final Map<Integer, CompletableFuture<Void>> answers = new ConcurrentHashMap<>();
  private final Map<Integer, CompletableFuture<Code>> ends = new ConcurrentHashMap<>();
  private int next = 1;

  FrameClient(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    out = new DataOutputStream(socket.getOutputStream());
    out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    frame(SETTINGS, 0, 0, new byte[0]);
    reader.start();
  }

  /** Begins a call and returns its stream ID. */
  int call(MethodDescriptor<?, ?> method) throws IOException, Http2Exception {
    int stream = next;
    next += 2;
    answers.put(stream, new CompletableFuture<>());
    ends.put(stream, new CompletableFuture<>());
    var headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .path("/" + method.getFullMethodName())
            .authority("localhost")
            .add("content-type", "application/grpc")
            .add("te", "trailers");
    var block = Unpooled.buffer();
    new DefaultHttp2HeadersEncoder().encodeHeaders(stream, headers, block);
    frame(HEADERS, END_HEADERS, stream, ByteBufUtil.getBytes(block));
    return stream;
  }

  void message(int stream, MessageLite message) throws IOException {
    var bytes = message.toByteArray();
    frame(
        DATA,
        0,
        stream,
        ByteBuffer.allocate(5 + bytes.length).put(prefix(bytes.length)).put(bytes).array());
  }

  /**
   * Announces a message of {@code length} bytes, and sends only the first {@code sent} of them in
   * pieces.
   */
  void part(int stream, int length, int sent, int piece) throws IOException {
    frame(DATA, 0, stream, prefix(length));
    for (int i = 0; i < sent; i += piece) {
      frame(DATA, 0, stream, new byte[piece]);
    }
  }

  private static byte[] prefix(int length) {
    return ByteBuffer.allocate(5).put((byte) 0).putInt(length).array();
  }

  private synchronized void frame(int type, int flags, int stream, byte[] payload)
      throws IOException {
    out.write(
        ByteBuffer.allocate(9 + payload.length)
            .putInt(payload.length << 8 | type)
            .put((byte) flags)
            .putInt(stream)
            .put(payload)
            .array());
  }

  void awaitAnswer(int stream) {
    answers.get(stream).orTimeout(120, TimeUnit.SECONDS).join();
  }

  /** The status with which the server ended the call. */
  Code end(int stream) {
    return ends.get(stream).orTimeout(120, TimeUnit.SECONDS).join();
  }

  /** The status of the call that the server ends first. */
  Code firstEnd(List<Integer> streams) {
    var all = streams.stream().map(ends::get).toArray(CompletableFuture<?>[]::new);
    return (Code) CompletableFuture.anyOf(all).orTimeout(120, TimeUnit.SECONDS).join();
  }

  private void read() {
    var decoder = new DefaultHttp2HeadersDecoder();
    try (var in = new DataInputStream(socket.getInputStream())) {
      while (true) {
        int lengthAndType = in.readInt();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        var payload = in.readNBytes(lengthAndType >>> 8);
        int type = lengthAndType & 0xff;
        if (type == HEADERS) {
          var headers = decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(payload));
          answers.get(stream).complete(null);
          if ((flags & END_STREAM) != 0) {
            int status = Integer.parseInt(headers.get("grpc-status").toString());
            ends.get(stream).complete(Status.fromCodeValue(status).getCode());
          }
        } else if (type == RESET) {
          ends.get(stream).complete(Code.CANCELLED);
        } else if ((type == SETTINGS || type == PING) && flags != ACKNOWLEDGED) {
          frame(type, ACKNOWLEDGED, 0, type == PING ? payload : new byte[0]);
        }
      }
    } catch (IOException | Http2Exception gone) {
      ends.values().forEach(end -> end.completeExceptionally(gone));
    }
  }

  @Override
  public void close() throws IOException, InterruptedException {
    socket.close();
    reader.join();
  }
}
