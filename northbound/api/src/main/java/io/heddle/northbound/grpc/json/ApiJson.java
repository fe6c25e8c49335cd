package io.heddle.northbound.grpc.json;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.ErrorDetailsProto;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.http.HttpReply;
import io.heddle.v1.api.NorthboundProto;
import java.io.IOException;
import java.io.StringReader;
import java.util.Map;

/**
 * The API's messages and errors in the JSON mapping of Protocol Buffers, with the names of the
 * protos.
 */
final class ApiJson {
  static final String TYPE = "application/json";

  /** Of a stream: one message on each line. */
  static final String LINES = "application/x-ndjson";

  private static final JsonFormat.TypeRegistry TYPES =
      JsonFormat.TypeRegistry.newBuilder()
          .add(Schema.rows().kinds().stream().map(Kind::descriptor).toList())
          .add(ErrorDetailsProto.getDescriptor().getMessageTypes())
          .add(NorthboundProto.getDescriptor().getMessageTypes())
          .build();
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer()
          .usingTypeRegistry(TYPES)
          .preservingProtoFieldNames()
          .omittingInsignificantWhitespace();
  private static final JsonFormat.Parser PARSER = JsonFormat.parser().usingTypeRegistry(TYPES);

  private ApiJson() {}

  /**
   * Reads one message; a blank text is the empty one.
   *
   * @throws IOException if the text is anything else
   */
  static Message parse(String text, Message prototype) throws IOException {
    var message = prototype.newBuilderForType();
    if (!text.isBlank()) {
      requireOneValue(text);
      PARSER.merge(text, message);
    }
    return message.build();
  }

  /** The parser alone would ignore all text after the first value. */
  private static void requireOneValue(String text) throws IOException {
    var reader = new JsonReader(new StringReader(text));
    reader.setStrictness(Strictness.STRICT);
    try {
      reader.skipValue();
      var unused = reader.peek();
    } catch (IOException e) {
      throw new IOException(
          "it is not one JSON value," + reader.toString().replaceAll("^JsonReader| path .*", ""),
          e);
    }
  }

  static String print(Message message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the server has packed an unknown type", e);
    }
  }

  static HttpReply line(int status, String type, String json) {
    return HttpReply.of(status, type, ByteString.copyFromUtf8(json + "\n"));
  }

  /** Returns {@code {"error": …}} with a {@code google.rpc.Status}. */
  static HttpReply error(Status status, Metadata trailers) {
    var reply =
        line(
            httpStatus(status.getCode()),
            TYPE,
            "{\"error\":" + print(StatusProto.fromStatusAndTrailers(status, trailers)) + "}");
    return status.getCode() == Status.Code.UNAUTHENTICATED
        ? reply.with(Map.of("WWW-Authenticate", "Bearer"))
        : reply;
  }

  /** As google/rpc/code.proto maps them. */
  private static int httpStatus(Status.Code code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELLED -> 499;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }
}
