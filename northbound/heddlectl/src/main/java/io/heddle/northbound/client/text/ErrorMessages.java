package io.heddle.northbound.client.text;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.BadRequest;
import com.google.rpc.BadRequest.FieldViolation;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.heddle.client.UnusableServer;
import io.heddle.northbound.view.AccessView;
import io.heddle.northbound.view.PlanView;
import io.heddle.tls.TlsFailure;
import io.heddle.v1.AccessReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Error messages for users and exit codes for scripts. */
public final class ErrorMessages {
  public static final int REFUSED = 1;
  public static final int USAGE = 2;
  public static final int UNAVAILABLE = 3;
  public static final int NOT_FOUND = 4;
  public static final int TIMED_OUT = 5;
  public static final int NOT_READY = 6;
  public static final int CHANGES = 7;
  public static final int FINDINGS = 8;

  private static final Pattern OPERATION =
      Pattern.compile("operations\\[(\\d+)](?:\\.put\\.row|\\.put|\\.delete)?\\.?(.*)");

  private static final String SILENCE =
      ": check that Heddle runs there and that this is the port of its API (grpc.port)";

  private ErrorMessages() {}

  public static int exitCode(PlanView view) {
    if (view.isRefused()) {
      return REFUSED;
    }
    return view.changesRows() ? CHANGES : view.hasAddedAccess() ? FINDINGS : 0;
  }

  public static int exitCode(StatusRuntimeException failure) {
    return switch (failure.getStatus().getCode()) {
      case UNAVAILABLE -> UNAVAILABLE;
      case NOT_FOUND -> NOT_FOUND;
      case DEADLINE_EXCEEDED -> TIMED_OUT;
      default -> REFUSED;
    };
  }

  /**
   * @param labels the names of the transaction's operations in messages
   */
  public static List<String> lines(
      StatusRuntimeException failure, List<String> labels, String server) {
    var guards = detail(failure, AccessReport.class);
    if (guards.isPresent()) {
      return AccessView.lines(guards.get());
    }
    var violations =
        detail(failure, BadRequest.class).map(BadRequest::getFieldViolationsList).orElse(List.of());
    if (violations.isEmpty()) {
      return List.of(sentence(failure, server));
    }
    var lines = new ArrayList<String>();
    violations.forEach(v -> lines.add(line(v, labels)));
    // The lines about observed connections are one refusal.
    if (violations.size() > 1 && failure.getStatus().getCode() != Code.FAILED_PRECONDITION) {
      lines.add(failure.getStatus().getDescription().replaceFirst(".*(\\(.*\\))$", "$1"));
    }
    return lines;
  }

  private static String sentence(StatusRuntimeException failure, String server) {
    var description = failure.getStatus().getDescription();
    var said = description == null ? "" : description;
    return switch (failure.getStatus().getCode()) {
      case UNAVAILABLE ->
          failure instanceof UnusableServer fault
              ? said + (fault.isSilence() ? SILENCE : "")
              : "no answer from " + server + ": " + (isTls(failure) ? "" : said) + cause(failure);
      case DEADLINE_EXCEEDED ->
          said.toLowerCase(Locale.ROOT).contains("deadline exceeded")
              ? "no answer from " + server + " within the time limit"
              : said;
      default -> said.isEmpty() ? failure.getStatus().getCode().name() : said;
    };
  }

  /** For a failed TLS handshake, gRPC's description only names parts of its own implementation. */
  private static boolean isTls(StatusRuntimeException failure) {
    return innermost(failure) instanceof SSLException;
  }

  /**
   * The cause that is an {@link SSLException}, or else the innermost cause; null if there is none.
   */
  private static Throwable innermost(StatusRuntimeException failure) {
    Throwable cause = failure.getCause();
    while (cause != null && cause.getCause() != null && !(cause instanceof SSLException)) {
      cause = cause.getCause();
    }
    return cause;
  }

  private static String cause(StatusRuntimeException failure) {
    if (isTls(failure)) {
      // The setting for trusted authorities has another name in the client than in the controller.
      return TlsFailure.words(innermost(failure)).replace("tls.authorities", "those in --ca");
    }
    return failure.getCause() == null ? "" : " (" + failure.getCause().getMessage() + ")";
  }

  private static <T extends Message> Optional<T> detail(
      StatusRuntimeException failure, Class<T> type) {
    for (var any : StatusProto.fromThrowable(failure).getDetailsList()) {
      try {
        if (any.is(type)) {
          return Optional.of(any.unpack(type));
        }
      } catch (InvalidProtocolBufferException e) {
        // Ignore details that cannot be parsed. The error's message is still shown.
      }
    }
    return Optional.empty();
  }

  private static String line(FieldViolation violation, List<String> labels) {
    var path = OPERATION.matcher(violation.getField());
    if (!path.matches() || Integer.parseInt(path.group(1)) >= labels.size()) {
      var field = violation.getField();
      // Several fields, such as "from, to, protocol": the description names the wrong one.
      return field.isEmpty() || field.contains(", ")
          ? violation.getDescription()
          : field + ": " + violation.getDescription();
    }
    var where = labels.get(Integer.parseInt(path.group(1)));
    var field = path.group(2).isEmpty() ? "" : " " + path.group(2);
    return where + field + ": " + shorter(violation.getDescription(), where);
  }

  /** Removes the row's name from the description if the label already contains it. */
  private static String shorter(String description, String where) {
    int colon = description.indexOf(": ");
    return colon > 0 && where.endsWith("(" + description.substring(0, colon) + ")")
        ? description.substring(colon + 2)
        : description;
  }
}
