package io.heddle.northbound.authority;

import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import io.heddle.northbound.http.HttpCall;
import io.heddle.northbound.http.HttpExchange;
import io.heddle.northbound.http.HttpLimits;
import io.heddle.northbound.http.HttpReply;
import io.heddle.northbound.http.HttpService;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.tls.Enrolled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests by which machines join and renew. They need no role. Replies are lines of "NAME
 * VALUE" and PEM blocks, which a shell can read.
 *
 * <ul>
 *   <li>{@code GET /join}: the script for hosts and clients
 *   <li>{@code GET /join/authority}: the authority's certificate
 *   <li>{@code POST /join/TYPE/NAME} with a public key, and with the secret as bearer token unless
 *       it renews
 * </ul>
 */
public final class JoinRequests implements HttpService {
  public static final String PATH = "/join";

  private static final Logger LOG = LoggerFactory.getLogger(JoinRequests.class);
  private static final Pattern MACHINE =
      Pattern.compile(PATH + "/(member|host|client)/([-\\w.]{1,64})");

  private final Enrolment enrolment;

  public JoinRequests(Enrolment enrolment) {
    this.enrolment = enrolment;
  }

  private interface Text {
    String get() throws IOException, GeneralSecurityException;
  }

  @Override
  public int bodyBytes(HttpCall call) {
    return HttpLimits.SMALL_BODY_BYTES;
  }

  @Override
  public void answer(HttpCall call, ByteString body, HttpExchange exchange) {
    var path = call.uri().getPath();
    var machine = MACHINE.matcher(path);
    if (call.credentials().peer().isEmpty()) {
      exchange.reply(HttpReply.text(403, "machines join only with TLS; set http.tls\n"));
    } else if (path.equals(PATH)) {
      exchange.reply(reply(JoinRequests::script));
    } else if (path.equals(PATH + "/authority")) {
      exchange.reply(
          reply(() -> CertificateAuthority.pem("CERTIFICATE", enrolment.authority().encoded())));
    } else if (machine.matches() && call.method().equals("POST")) {
      enrol(
          Enrolled.Type.of(machine.group(1)).orElseThrow(), machine.group(2), call, body, exchange);
    } else {
      exchange.reply(HttpReply.text(404, "there is no such request\n"));
    }
  }

  private void enrol(
      Enrolled.Type type, String name, HttpCall call, ByteString body, HttpExchange exchange) {
    PublicKey key;
    try {
      key = CertificateAuthority.publicKey(body.toStringUtf8());
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      exchange.reply(HttpReply.text(400, "the body must be an EC public key in PEM\n"));
      return;
    }
    Text certified = () -> addresses() + enrolment.certificate(type, name, key);
    var secret = call.credentials().token();
    if (secret.isEmpty()) {
      exchange.reply(reply(certified));
      return;
    }
    BackgroundTasks.whenComplete(
        enrolment.redeem(type, name, secret.get(), key, call.credentials().address()),
        (row, failure) -> {
          if (failure != null) {
            exchange.reply(
                failed(failure instanceof CompletionException ? failure.getCause() : failure));
            return;
          }
          LOG.info(
              "The {} {} has joined from {}", type, name, call.credentials().from().orElseThrow());
          exchange.reply(reply(type == Enrolled.Type.MEMBER ? this::forMember : certified));
        });
  }

  private String forMember() throws IOException {
    var folder = enrolment.folder();
    return "members "
        + ClusterFolder.list(folder.members())
        + "\n"
        + Files.readString(folder.tls().authorities().file())
        + "\n"
        + enrolment.authority().privateKey();
  }

  private String addresses() throws IOException {
    var ports = enrolment.ports();
    var lines = new StringBuilder();
    for (var member : enrolment.folder().members().values()) {
      var host = HostAndPort.fromString(member).getHost();
      lines.append(
          "http %s\ngrpc %s\nmanager ssl:%s\n"
              .formatted(
                  HostAndPort.fromParts(host, ports.http()),
                  HostAndPort.fromParts(host, ports.grpc()),
                  HostAndPort.fromParts(host, ports.manager())));
    }
    return lines.toString();
  }

  private static String script() throws IOException {
    try (var in = JoinRequests.class.getResourceAsStream("heddle-join")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static HttpReply reply(Text text) {
    try {
      return HttpReply.text(200, text.get());
    } catch (IllegalArgumentException e) {
      return failed(e);
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      LOG.error("The authority cannot answer", e);
      return HttpReply.text(500, "the authority cannot answer; see Heddle's log\n");
    }
  }

  private static HttpReply failed(Throwable cause) {
    return HttpReply.text(
        cause instanceof IllegalArgumentException ? 403 : 503, cause.getMessage() + "\n");
  }
}
