package io.heddle.northbound.grpc.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.heddle.northbound.access.Credentials;
import io.heddle.northbound.http.HttpCall;
import io.heddle.northbound.http.HttpExchange;
import io.heddle.northbound.http.HttpLimits;
import io.heddle.northbound.http.HttpReply;
import io.heddle.northbound.http.HttpService;
import io.heddle.text.UnicodeText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;

/**
 * The gRPC services as HTTP with JSON: {@code POST /v1/Northbound/List} calls {@code
 * heddle.v1.Northbound/List}. It calls the same objects, so a new method needs no code here.
 */
public final class JsonApi implements HttpService {
  /** The attribute of a call that has its client's credentials. */
  public static final Attributes.Key<Credentials> CREDENTIALS =
      Attributes.Key.create("credentials");

  private static final String PACKAGE = "heddle.v1.";

  /** The parser quotes wrong values completely. */
  private static final int QUOTED_LENGTH = 300;

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final BiPredicate<Credentials, String> mayCall;
  private final int messageBytes;
  private final Executor threads;

  /**
   * @param services they authorise their callers
   * @param mayCall whether they will admit a call of a method; the bodies of other calls are not
   *     read
   */
  public JsonApi(
      List<ServerServiceDefinition> services,
      BiPredicate<Credentials, String> mayCall,
      int messageBytes,
      Executor threads) {
    services.stream()
        .flatMap(service -> service.getMethods().stream())
        .filter(method -> name(method).startsWith(PACKAGE))
        .forEach(method -> methods.put("/v1/" + name(method).substring(PACKAGE.length()), method));
    this.mayCall = mayCall;
    this.messageBytes = messageBytes;
    this.threads = threads;
  }

  private static String name(ServerMethodDefinition<?, ?> method) {
    return method.getMethodDescriptor().getFullMethodName();
  }

  @Override
  public int bodyBytes(HttpCall call) {
    var method = methods.get(call.uri().getPath());
    return method != null && mayCall.test(call.credentials(), name(method))
        ? HttpLimits.BODY_BYTES
        : NO_BODY;
  }

  @Override
  public void answer(HttpCall call, ByteString body, HttpExchange exchange) {
    var method = methods.get(call.uri().getPath());
    if (call.uri().getPath().equals("/openapi.json")) {
      exchange.reply(description());
    } else if (method == null) {
      exchange.reply(error(Status.NOT_FOUND, "there is no such method; /openapi.json lists all"));
    } else if (!call.method().equals("POST")) {
      var refusal = error(Status.UNIMPLEMENTED, "each method needs POST");
      exchange.reply(
          new HttpReply(405, refusal.headers(), refusal.body()).with(Map.of("Allow", "POST")));
    } else if (!call.header("Origin").isEmpty()) {
      // A browser sends this header with each POST, and would lend its role to any site.
      exchange.reply(error(Status.PERMISSION_DENIED, "requests of browsers are refused"));
    } else if (call.uri().getRawQuery() != null) {
      exchange.reply(
          error(Status.INVALID_ARGUMENT, "the request belongs in the body, not in the URL"));
    } else {
      call(method, call.credentials(), body, exchange);
    }
  }

  private <Q, A> void call(
      ServerMethodDefinition<Q, A> method,
      Credentials credentials,
      ByteString body,
      HttpExchange exchange) {
    var descriptor = method.getMethodDescriptor();
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) descriptor.getRequestMarshaller();
    var requests = new ArrayList<Q>();
    try {
      var text = UnicodeText.decode(body.toByteArray());
      for (var json :
          descriptor.getType().clientSendsOneMessage()
              ? List.of(text)
              : text.lines().filter(line -> !line.isBlank()).toList()) {
        var request = ApiJson.parse(json, (Message) marshaller.getMessagePrototype(), messageBytes);
        requests.add(marshaller.getMessageClass().cast(request));
      }
    } catch (ApiJson.TooLarge e) {
      var why = "the limit message_bytes of " + messageBytes + " is reached";
      exchange.reply(error(Status.RESOURCE_EXHAUSTED, why));
      return;
    } catch (IOException e) {
      var why = String.valueOf(e.getMessage());
      exchange.reply(
          error(
              Status.INVALID_ARGUMENT,
              "the body is invalid: " + why.substring(0, Math.min(why.length(), QUOTED_LENGTH))));
      return;
    }
    var attributes = Attributes.newBuilder().set(CREDENTIALS, credentials).build();
    new JsonCall<>(descriptor, attributes, exchange, threads)
        .start(method.getServerCallHandler(), requests);
  }

  private static HttpReply error(Status status, String why) {
    return ApiJson.error(status.withDescription(why), new Metadata());
  }

  private static HttpReply description() {
    try (var in = JsonApi.class.getResourceAsStream("openapi.json")) {
      return HttpReply.of(200, ApiJson.TYPE, ByteString.readFrom(in));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
