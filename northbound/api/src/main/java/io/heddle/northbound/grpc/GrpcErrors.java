package io.heddle.northbound.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.rpc.BadRequest;
import com.google.rpc.BadRequest.FieldViolation;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.heddle.model.analysis.GuardText;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Outcome.Refused;
import io.heddle.model.store.Store;
import io.heddle.v1.AccessReport;
import io.heddle.v1.GuardResult;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds gRPC errors with a canonical code, a readable message and details: google.rpc.BadRequest
 * with all invalid fields, or google.rpc.ErrorInfo.
 */
final class GrpcErrors {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcErrors.class);

  /** The domain of every {@link ErrorInfo}. */
  static final String DOMAIN = "heddle";

  /** Maximum characters of a description, which may quote client input. */
  static final int DESCRIPTION_LENGTH = 200;

  private static final int FIELD_LENGTH = 120;

  /**
   * Maximum characters of a message that comes with details. Each character may take nine bytes in
   * the trailers.
   */
  private static final int SUMMARY_LENGTH = 120;

  private static final int MESSAGE_LENGTH = 400;

  private final int errorBytes;

  /**
   * @param errorBytes maximum size of an error's details; see {@link ApiLimits#errorBytes}
   */
  GrpcErrors(int errorBytes) {
    this.errorBytes = errorBytes;
  }

  /**
   * The error for a transaction that the store refused. Violations name fields by their path in the
   * transaction.
   */
  StatusRuntimeException of(Refused refused, Transaction transaction) {
    if (!refused.guards().isEmpty()) {
      return ofGuards(refused.guards());
    }
    var fields =
        refused.violations().stream().flatMap(v -> fieldViolations(v, transaction)).toList();
    return badRequest(
        switch (refused.reason()) {
          case INVALID -> Code.INVALID_ARGUMENT;
          case CONFLICT, STALE -> Code.ABORTED;
          case GUARD, TRAFFIC -> Code.FAILED_PRECONDITION;
          case LIMIT -> Code.RESOURCE_EXHAUSTED;
        },
        fields);
  }

  /** Contains as many guards as fit into the trailers. */
  private StatusRuntimeException ofGuards(List<GuardResult> guards) {
    var listed = AccessReport.newBuilder().addGuards(guards.get(0));
    for (var guard : guards.subList(1, guards.size())) {
      if (listed.build().getSerializedSize() + guard.getSerializedSize() < errorBytes) {
        listed.addGuards(guard);
      }
    }
    var others = guards.size() > 1 ? " (" + guards.size() + " guards refuse)" : "";
    var message = shorten(GuardText.sentence(guards.get(0)), SUMMARY_LENGTH) + others;
    return error(Code.FAILED_PRECONDITION, message, listed.build());
  }

  StatusRuntimeException invalid(String field, String description) {
    return badRequest(Code.INVALID_ARGUMENT, List.of(violation(field, description)));
  }

  static StatusRuntimeException plain(Code code, String message) {
    return error(code, message);
  }

  /** The error for a store that is unavailable. */
  static StatusRuntimeException unavailable(Throwable failure) {
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof Store.UnavailableException) {
      return plain(Code.UNAVAILABLE, cause.getMessage());
    }
    return failed(cause);
  }

  /** Logs an unexpected exception and returns the error for the client. */
  static StatusRuntimeException failed(Throwable cause) {
    LOG.error("A call failed", cause);
    return plain(Code.INTERNAL, "the call failed; see the server's log for the cause");
  }

  static StatusRuntimeException exhausted(String limit, Object value) {
    return exhausted(limit, value, "");
  }

  /** The error for a commit that other commits leave no room for. */
  static StatusRuntimeException busy(String limit, Object value) {
    return exhausted(limit, value, "; nothing was committed: retry later");
  }

  private static StatusRuntimeException exhausted(String limit, Object value, String advice) {
    return withInfo(
        Code.RESOURCE_EXHAUSTED,
        "the limit " + limit + " of " + value + " is reached" + advice,
        "LIMIT_REACHED",
        Map.of("limit", limit, "value", value.toString()));
  }

  static StatusRuntimeException withInfo(
      Code code, String message, String reason, Map<String, String> metadata) {
    var info =
        ErrorInfo.newBuilder().setDomain(DOMAIN).setReason(reason).putAllMetadata(metadata).build();
    return error(code, message, info);
  }

  /**
   * The error for a refused change of resources. If its mistakes are too long for the message, a
   * {@link BadRequest} has as many as fit into the trailers.
   */
  StatusRuntimeException ofMistakes(Code code, List<String> mistakes, String reason) {
    var message = String.join("\n", mistakes);
    if (message.length() <= MESSAGE_LENGTH) {
      return withInfo(code, message, reason, Map.of());
    }
    var listed = BadRequest.newBuilder();
    int room = errorBytes;
    for (var mistake : mistakes) {
      var violation =
          FieldViolation.newBuilder().setDescription(shorten(mistake, 2 * MESSAGE_LENGTH)).build();
      room -= violation.getSerializedSize() + 4;
      if (room < 0) {
        int left = mistakes.size() - listed.getFieldViolationsCount();
        listed.addFieldViolationsBuilder().setDescription(left + " more mistakes are not listed");
        break;
      }
      listed.addFieldViolations(violation);
    }
    return error(
        code,
        shorten(mistakes.getFirst(), SUMMARY_LENGTH)
            + (mistakes.size() == 1 ? "" : " (" + mistakes.size() + " mistakes)"),
        ErrorInfo.newBuilder().setDomain(DOMAIN).setReason(reason).build(),
        listed.build());
  }

  /**
   * Contains as many violations as fit into the trailers. The message contains their total number.
   */
  private StatusRuntimeException badRequest(Code code, List<FieldViolation> violations) {
    var listed = BadRequest.newBuilder();
    int room = errorBytes;
    for (var violation : violations) {
      room -= violation.getSerializedSize() + 4;
      if (room < 0 && listed.getFieldViolationsCount() > 0) {
        break;
      }
      listed.addFieldViolations(violation);
    }
    return error(code, summary(violations, listed.getFieldViolationsCount()), listed.build());
  }

  private static String summary(List<FieldViolation> violations, int listed) {
    var first = violations.isEmpty() ? "refused" : violations.get(0).getDescription();
    var count = new ArrayList<String>();
    if (violations.size() > 1) {
      count.add(violations.size() + " errors");
    }
    if (listed < violations.size()) {
      count.add("only " + listed + " of them are listed");
    }
    var summary = shorten(first, SUMMARY_LENGTH);
    return count.isEmpty() ? summary : summary + " (" + String.join(", ", count) + ")";
  }

  private static Stream<FieldViolation> fieldViolations(
      Violation violation, Transaction transaction) {
    var description =
        violation.row().isEmpty()
            ? violation.message()
            : violation.row() + ": " + violation.message();
    // A violated uniqueness constraint names several fields, separated by commas.
    return Arrays.stream(violation.field().split(",", -1))
        .map(field -> violation(path(violation.operation(), field, transaction), description));
  }

  private static FieldViolation violation(String field, String description) {
    return FieldViolation.newBuilder()
        .setField(shorten(field, FIELD_LENGTH))
        .setDescription(shorten(description, DESCRIPTION_LENGTH))
        .build();
  }

  private static String path(int index, String field, Transaction transaction) {
    if (index < 0 || index >= transaction.getOperationsCount()) {
      return field;
    }
    var operation = "operations[" + index + "]";
    return switch (transaction.getOperations(index).getOperationCase()) {
      case PUT -> join(operation + ".put", putPath(field, transaction.getOperations(index)));
      case DELETE -> join(operation + ".delete", field);
      case OPERATION_NOT_SET -> join(operation, field);
    };
  }

  /** The store uses the same kind of name for fields of the row and of the put operation. */
  private static String putPath(String field, Operation operation) {
    return switch (field) {
      case "row", "uuid", "update_mask" -> field;
      default -> operation.getPut().hasRow() ? join("row", field) : field;
    };
  }

  private static String join(String path, String field) {
    return field.isEmpty() ? path : path + "." + field;
  }

  /** Shortens the text without splitting a surrogate pair. */
  private static String shorten(String text, int length) {
    return text.length() <= length ? text : text.substring(0, cut(text, length)) + "…";
  }

  private static int cut(String text, int length) {
    return Character.isHighSurrogate(text.charAt(length - 1)) ? length - 1 : length;
  }

  /** For futures that fail with {@link IllegalArgumentException} if the request is invalid. */
  static StatusRuntimeException invalidOrUnavailable(Throwable failure) {
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof IllegalArgumentException
        ? plain(Code.INVALID_ARGUMENT, cause.getMessage())
        : unavailable(cause);
  }

  /** The error for a failure of a call's work; a refusal reaches the client as it is. */
  static StatusRuntimeException thrown(Throwable failure) {
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof StatusRuntimeException refused ? refused : failed(cause);
  }

  private static StatusRuntimeException error(Code code, String message, Message... details) {
    return StatusProto.toStatusRuntimeException(
        Status.newBuilder()
            .setCode(code.getNumber())
            .setMessage(shorten(message, MESSAGE_LENGTH))
            .addAllDetails(Stream.of(details).map(Any::pack).toList())
            .build());
  }
}
