package io.heddle.northbound.client.doctor;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.heddle.model.schema.Secrets;
import io.heddle.northbound.access.BearerToken;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.api.RowMessage;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Removes secrets from rows, and then from the texts that may quote them. */
final class Redaction {
  /** Shorter values, such as "true", would match all over a text. */
  private static final int DISTINCTIVE_LENGTH = 6;

  private static final Pattern PRIVATE_KEY =
      Pattern.compile(
          "(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*PRIVATE KEY-----|\\z)");
  private static final Pattern URL_CREDENTIALS = Pattern.compile("(?<=://)[^/\\s\"]+(?=@)");

  /** The longest come first, because they may contain others. */
  private final Set<String> seen =
      new TreeSet<>(
          Comparator.comparingInt(String::length)
              .reversed()
              .thenComparing(Comparator.naturalOrder()));

  /** Returns a row without secrets, and remembers these. */
  RowMessage row(RowMessage row) {
    var value = RowText.value(row);
    var shown = value.toBuilder();
    for (var column : RowText.kind(row).columns()) {
      boolean secret = Secrets.isSecret(column) || Secrets.suggestsSecret(column.name());
      if (!column.isDefault(value)) {
        replace(shown, column.field(), element -> element(element, secret));
      }
    }
    return row.toBuilder().setRow(Any.pack(shown.build())).build();
  }

  /** Applies {@link #text} to all strings of a message. */
  Message message(Message message) {
    var shown = message.toBuilder();
    for (var field : message.getAllFields().keySet()) {
      replace(
          shown,
          field,
          value ->
              value instanceof Message inner
                  ? message(inner)
                  : value instanceof String text ? text(text) : value);
    }
    return shown.build();
  }

  /** Hides tokens, private keys, credentials in URLs, and the secrets of the rows so far. */
  String text(String text) {
    var shown = byForm(text);
    for (var secret : seen) {
      shown = shown.replace(secret, Secrets.HIDDEN);
    }
    return shown;
  }

  private Object element(Object element, boolean secret) {
    if (element instanceof Message entry) {
      var fields = entry.getDescriptorForType().getFields();
      var value = entry.getField(fields.get(1));
      // Clients also store JSON in values, with the names of secrets inside.
      boolean named = Secrets.suggestsSecret(entry.getField(fields.get(0)) + " " + value);
      return entry.toBuilder().setField(fields.get(1), element(value, secret || named)).build();
    }
    if (element instanceof String text) {
      if (secret && text.length() >= DISTINCTIVE_LENGTH) {
        seen.add(text);
      }
      return secret ? Secrets.HIDDEN : byForm(text);
    }
    return secret && element instanceof ByteString ? ByteString.EMPTY : element;
  }

  private static String byForm(String text) {
    var withoutKeys = PRIVATE_KEY.matcher(BearerToken.hidden(text)).replaceAll(Secrets.HIDDEN);
    return URL_CREDENTIALS.matcher(withoutKeys).replaceAll(Secrets.HIDDEN);
  }

  private static void replace(
      Message.Builder message, FieldDescriptor field, UnaryOperator<Object> change) {
    var value = message.getField(field);
    message.setField(
        field,
        value instanceof List<?> list ? list.stream().map(change).toList() : change.apply(value));
  }
}
