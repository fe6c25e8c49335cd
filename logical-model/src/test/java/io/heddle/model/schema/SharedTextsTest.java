package io.heddle.model.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.heddle.v1.Acl;
import org.junit.jupiter.api.Test;

class SharedTextsTest {
  /** Members compare the bytes of rows. */
  @Test
  void rowsOfEveryKindKeepTheirBytes() {
    var field = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
    var unknown = UnknownFieldSet.newBuilder().addField(9999, field).build();
    for (var kind : Schema.rows().kinds()) {
      for (int number = 0; number < 2; number++) {
        var row = filled(kind.prototype().newBuilderForType(), number);
        var newer = row.toBuilder().setUnknownFields(unknown).build();
        assertEquals(newer.toByteString(), SharedTexts.in(kind, newer).toByteString(), kind.name());
      }
    }
  }

  @Test
  void parsedRowsShareEqualTexts() throws InvalidProtocolBufferException {
    var kind = Schema.rows().kind(Acl.class);
    var row = Acl.newBuilder().setAction("drop").addPortGroups("g").putOptions("k", "v").build();
    var one = (Acl) SharedTexts.in(kind, Acl.parseFrom(row.toByteString()));
    var other = (Acl) SharedTexts.in(kind, Acl.parseFrom(row.toByteString()));
    assertSame(one.getAction(), other.getAction());
    assertSame(one.getPortGroups(0), other.getPortGroups(0));
    assertSame(one.getOptionsOrThrow("k"), other.getOptionsOrThrow("k"));
  }

  /** With the number 0, single fields are set to their defaults. Lists and maps are not sorted. */
  private static Message filled(Message.Builder row, int number) {
    for (var field : row.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        row.addRepeatedField(field, value(row, field, 2));
        row.addRepeatedField(field, value(row, field, 1));
      } else {
        row.setField(field, value(row, field, number));
      }
    }
    return row.build();
  }

  private static Object value(Message.Builder row, FieldDescriptor field, int number) {
    return switch (field.getJavaType()) {
      case STRING -> "x".repeat(number);
      case BYTE_STRING -> ByteString.copyFrom(new byte[number]);
      case INT -> number;
      case LONG -> (long) number;
      case FLOAT -> (float) number;
      case DOUBLE -> (double) number;
      case BOOLEAN -> number > 0;
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(99 * number);
      case MESSAGE -> filled(row.newBuilderForField(field), number);
    };
  }
}
