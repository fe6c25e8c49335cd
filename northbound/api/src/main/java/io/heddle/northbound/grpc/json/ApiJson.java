package io.heddle.northbound.grpc.json;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.MalformedJsonException;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.ErrorDetailsProto;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.http.HttpReply;
import io.heddle.v1.api.NorthboundProto;
import java.io.EOFException;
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

  /** No field of a request accepts more elements. */
  private static final int LONGEST_LIST = ModelLimits.PRECONDITIONS_PER_LARGE_TRANSACTION;

  /** A text or message in a list has at least its tag and its length. */
  private static final int BYTES_OF_ELEMENT = 2;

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

  /** A text whose message would have more bytes than it may. */
  static final class TooLarge extends IOException {
    private static final long serialVersionUID = 1;
  }

  /**
   * Reads one message; a blank text is the empty one.
   *
   * @param bytes the limit for the message in its binary form
   * @throws IOException if the text is anything else
   */
  static Message parse(String text, Message prototype, int bytes) throws IOException {
    var message = prototype.newBuilderForType();
    if (!text.isBlank()) {
      scan(text, bytes);
      PARSER.merge(text, message);
    }
    var request = message.build();
    if (request.getSerializedSize() > bytes) {
      throw new TooLarge();
    }
    return request;
  }

  /**
   * The parser alone would ignore all text after the first value. It would also build a tree of all
   * values before any limit applies, which takes seconds.
   */
  private static void scan(String text, int bytes) throws IOException {
    var reader = new JsonReader(new StringReader(text));
    reader.setStrictness(Strictness.STRICT);
    try {
      skip(reader, bytes / BYTES_OF_ELEMENT);
      var unused = reader.peek();
    } catch (MalformedJsonException | EOFException e) {
      throw new IOException(
          "it is not one JSON value," + reader.toString().replaceAll("^JsonReader| path .*", ""),
          e);
    }
  }

  /**
   * Skips one value. The reader limits the nesting.
   *
   * @param elements how many more elements all lists may have together
   * @return the same after this value
   */
  private static int skip(JsonReader reader, int elements) throws IOException {
    int left = elements;
    switch (reader.peek()) {
      case BEGIN_ARRAY -> {
        reader.beginArray();
        for (int count = 1; reader.hasNext(); count++) {
          if (count > LONGEST_LIST) {
            throw new IOException(
                reader.getPath() + " is beyond the limit of " + LONGEST_LIST + " for a list");
          } else if (left == 0) {
            throw new TooLarge();
          }
          left = skip(reader, left - 1);
        }
        reader.endArray();
      }
      case BEGIN_OBJECT -> {
        reader.beginObject();
        while (reader.hasNext()) {
          var unused = reader.nextName();
          left = skip(reader, left);
        }
        reader.endObject();
      }
      default -> reader.skipValue();
    }
    return left;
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
