package io.heddle.northbound.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Secrets;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.northbound.access.Role;
import io.heddle.v1.api.RowMessage;

/** Hides the secrets of rows in all replies of a call, unless its caller may commit. */
final class SecretFilter<Q, A> extends SimpleForwardingServerCall<Q, A> {
  private final EndpointClient caller;

  SecretFilter(ServerCall<Q, A> call, EndpointClient caller) {
    super(call);
    this.caller = caller;
  }

  @Override
  @SuppressWarnings("unchecked") // A message keeps its type.
  public void sendMessage(A reply) {
    // The role can change during a watch.
    super.sendMessage(
        reply instanceof Message message && !caller.hasRole(Role.WRITE)
            ? (A) hidden(message)
            : reply);
  }

  private static Message hidden(Message message) {
    if (message instanceof RowMessage row) {
      return hidden(row);
    }
    var shown = message.toBuilder();
    for (var field : message.getDescriptorForType().getFields()) {
      if (field.getJavaType() != JavaType.MESSAGE) {
        continue;
      }
      if (field.isRepeated()) {
        for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
          shown.setRepeatedField(field, i, hidden((Message) message.getRepeatedField(field, i)));
        }
      } else if (message.hasField(field)) {
        shown.setField(field, hidden((Message) message.getField(field)));
      }
    }
    return shown.build();
  }

  private static RowMessage hidden(RowMessage row) {
    var kind = Schema.rows().kind(row.getRow()).filter(Secrets::anyIn);
    try {
      return kind.isEmpty()
          ? row
          : row.toBuilder()
              .setRow(Any.pack(Secrets.hiddenIn(kind.get().parse(row.getRow()))))
              .build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the server has packed an invalid row", e);
    }
  }
}
