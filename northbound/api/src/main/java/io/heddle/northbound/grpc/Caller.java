package io.heddle.northbound.grpc;

import com.google.rpc.Code;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.heddle.northbound.access.Credentials;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.grpc.json.JsonApi;
import io.heddle.tls.TlsPeer;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Authenticates and authorises callers. */
final class Caller {
  private static final Context.Key<EndpointClient> KEY = Context.key("caller");
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** RFC 6750, section 2.1; the scheme is not case-sensitive. */
  private static final String SCHEME = "bearer ";

  private Caller() {}

  /** The caller of the current call. */
  static EndpointClient current() {
    return KEY.get();
  }

  private static Credentials credentials(ServerCall<?, ?> call, Metadata headers) {
    var attributes = call.getAttributes();
    var ofHttp = attributes.get(JsonApi.CREDENTIALS);
    if (ofHttp != null) {
      return ofHttp;
    }
    var session = Optional.ofNullable(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    return new Credentials(
        session.map(s -> TlsPeer.of(s).orElse(TlsPeer.ANONYMOUS)),
        Optional.ofNullable(headers.get(AUTHORIZATION)).map(Caller::token),
        Optional.ofNullable(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
  }

  /** Headers with another scheme give an empty token, which is refused as invalid. */
  private static String token(String header) {
    return header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? header.substring(SCHEME.length()).strip()
        : "";
  }

  /** The error for a caller without the needed role. */
  static StatusRuntimeException refusal(EndpointClient endpointClient, String what, Role needed) {
    var why = endpointClient.refuse(what, needed);
    return GrpcErrors.withInfo(
        endpointClient.isAnonymous() ? Code.UNAUTHENTICATED : Code.PERMISSION_DENIED,
        why,
        "ROLE_LACKING",
        Map.of("role", needed.toString()));
  }

  /** Authorises each call, attaches the caller's identity to it, and hides secrets from readers. */
  static final class Admission implements ServerInterceptor {
    private final Endpoint endpoint;
    private final BiFunction<ServerCall<?, ?>, Metadata, Credentials> credentials;

    Admission(Endpoint endpoint) {
      this(endpoint, Caller::credentials);
    }

    Admission(Endpoint endpoint, BiFunction<ServerCall<?, ?>, Metadata, Credentials> credentials) {
      this.endpoint = endpoint;
      this.credentials = credentials;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      var endpointClient = endpoint.client(credentials.apply(call, headers));
      var method = call.getMethodDescriptor();
      var needed = MethodRoles.needed(method.getFullMethodName());
      if (needed.isPresent() && !endpointClient.hasRole(needed.get())) {
        var refusal = refusal(endpointClient, method.getBareMethodName(), needed.get());
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
      }
      return Contexts.interceptCall(
          Context.current().withValue(KEY, endpointClient),
          new SecretFilter<>(call, endpointClient),
          headers,
          next);
    }
  }
}
