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
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.concurrent.CompletableFuture;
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
 *   <li>{@code POST /join/leave}: revokes the certificate of the connection; the body
 *       "unless-last-gateway" sets that condition
 *   <li>{@code POST /join/report} with a stamp: the caller has the authorities of its last renewal
 *   <li>{@code GET /join/keys}: the keys of the authorities, only for members
 * </ul>
 */
public final class JoinRequests implements HttpService {
  public static final String PATH = "/join";

  private static final Logger LOG = LoggerFactory.getLogger(JoinRequests.class);
  private static final Pattern MACHINE =
      Pattern.compile(PATH + "/(member|host|client)/([-\\w.@]{1,64})");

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
    var peer = call.credentials().peer();
    if (peer.isEmpty()) {
      exchange.reply(HttpReply.text(403, "machines join only with TLS; set http.tls\n"));
    } else if (path.equals(PATH)) {
      exchange.reply(reply(HostScript::text));
    } else if (path.equals(PATH + "/authority")) {
      exchange.reply(
          reply(
              () ->
                  CertificateAuthority.pem(
                      "CERTIFICATE", enrolment.folder().authority().encoded())));
    } else if (path.equals(PATH + "/leave") && call.method().equals("POST")) {
      boolean careful = body.toStringUtf8().equals("unless-last-gateway");
      confirm(enrolment.leave(peer.get(), call.credentials().address(), careful), exchange);
    } else if (path.equals(PATH + "/report") && call.method().equals("POST")) {
      confirm(enrolment.report(peer.get(), body.toStringUtf8()), exchange);
    } else if (path.equals(PATH + "/keys")) {
      exchange.reply(reply(() -> enrolment.replacement().keysFor(peer.get())));
    } else if (machine.matches() && call.method().equals("POST")) {
      enrol(
          Enrolled.Type.of(machine.group(1)).orElseThrow(), machine.group(2), call, body, exchange);
    } else {
      exchange.reply(HttpReply.text(404, "there is no such request\n"));
    }
  }

  private static void confirm(CompletableFuture<?> change, HttpExchange exchange) {
    BackgroundTasks.whenComplete(
        change,
        (rows, failure) ->
            exchange.reply(failure == null ? HttpReply.text(200, "") : failed(failure)));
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
    // In this order, the stamp is never newer than the certificate.
    Text certified =
        () ->
            addresses()
                + enrolment.replacement().announcement()
                + enrolment.certificate(type, name, key);
    var secret = call.credentials().token();
    if (secret.isEmpty()) {
      exchange.reply(reply(certified));
      return;
    }
    BackgroundTasks.whenComplete(
        enrolment.redeem(type, name, secret.get(), key, call.credentials().address()),
        (row, failure) -> {
          if (failure != null) {
            exchange.reply(failed(failure));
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
        + folder.authorityKeys();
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

  private static HttpReply failed(Throwable failure) {
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return HttpReply.text(
        cause instanceof IllegalArgumentException ? 403 : 503, cause.getMessage() + "\n");
  }
}
