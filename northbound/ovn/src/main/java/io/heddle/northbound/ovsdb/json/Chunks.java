package io.heddle.northbound.ovsdb.json;

import com.google.common.collect.AbstractIterator;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * A JSON text in pieces of bounded size. Each piece is built when it is needed, so that a database
 * of any size can be sent to many clients, each at its own pace.
 */
public final class Chunks implements Iterator<byte[]> {
  /** A piece ends with the part that makes it longer than this number of characters. */
  private static final int SIZE = 32 << 10;

  private static final byte[] COMMA = {','};

  /** Writes one part of the text, which need not be a complete JSON value. */
  @FunctionalInterface
  public interface Part {
    void write(JsonWriter to) throws IOException;
  }

  private final Iterator<Part> parts;
  private final StringWriter text = new StringWriter();
  private final JsonWriter writer = Json.writer(text);

  Chunks(Iterator<Part> parts) {
    this.parts = parts;
  }

  /** A member of a JSON object; empty if its value has no parts. */
  public static Iterator<byte[]> member(String name, Iterator<Part> value) {
    var member = new Chunks(value);
    member.text.append(Json.text(new JsonPrimitive(name))).append(':');
    return member;
  }

  /** Joins the members that are not empty with commas. */
  public static Iterator<byte[]> members(Iterator<Iterator<byte[]>> members) {
    return new AbstractIterator<>() {
      private Iterator<byte[]> member = Collections.emptyIterator();
      private boolean some;

      @Override
      protected byte[] computeNext() {
        while (!member.hasNext()) {
          if (!members.hasNext()) {
            return endOfData();
          }
          member = members.next();
          if (some && member.hasNext()) {
            return COMMA;
          }
        }
        some = true;
        return member.next();
      }
    };
  }

  public static Iterator<byte[]> of(Part whole) {
    return new Chunks(List.of(whole).iterator());
  }

  public static Iterator<byte[]> of(JsonElement value) {
    return of(to -> Json.write(value, to, false));
  }

  public static Iterator<byte[]> text(String text) {
    return List.of(text.getBytes(StandardCharsets.UTF_8)).iterator();
  }

  public static List<byte[]> all(Iterator<byte[]> chunks) {
    var all = new ArrayList<byte[]>();
    chunks.forEachRemaining(all::add);
    return all;
  }

  @Override
  public boolean hasNext() {
    return parts.hasNext();
  }

  @Override
  public byte[] next() {
    if (!parts.hasNext()) {
      throw new NoSuchElementException();
    }
    try {
      while (parts.hasNext() && text.getBuffer().length() < SIZE) {
        parts.next().write(writer);
      }
      writer.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var chunk = text.toString().getBytes(StandardCharsets.UTF_8);
    text.getBuffer().setLength(0);
    return chunk;
  }
}
