package io.heddle.northbound.client.argument;

import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.model.net.SimilarNames;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.rowfile.KindNames;
import io.heddle.v1.RowRef;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a kind of row on the command line. */
public final class KindParameter implements ITypeConverter<Kind>, Iterable<String> {
  private static final int UUID_LENGTH = 36;

  public KindParameter() {}

  @Override
  public Kind convert(String text) {
    return KindNames.named(text)
        .orElseThrow(() -> new TypeConversionException(KindNames.unknown(text)));
  }

  @Override
  public Iterator<String> iterator() {
    return Schema.rows().kinds().stream().map(Kind::name).iterator();
  }

  /** The kinds that clients write, without those that only Heddle itself does. */
  public static final class Writable implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Schema.rows().kinds().stream()
          .filter(kind -> !kind.observed())
          .map(Kind::name)
          .iterator();
    }
  }

  /** Refers to a row by its name or its UUID. */
  public static RowRef row(Kind kind, String name) {
    var row = RowRef.newBuilder().setKind(kind.name());
    return (isUuid(name) ? row.setUuid(name) : row.setName(name)).build();
  }

  /**
   * The end of a message about a row that does not exist: the names of others that the user may
   * mean.
   */
  public static String similar(HeddleClient client, Kind kind, String name) {
    if (isUuid(name)) {
      return "";
    }
    try {
      var names =
          client.northbound().list(kind.name(), List.of()).stream().map(RowText::name).toList();
      return SimilarNames.hint(name, names);
    } catch (StatusRuntimeException e) {
      return "";
    }
  }

  public static boolean isUuid(String name) {
    return name.length() == UUID_LENGTH && name.matches("[0-9a-fA-F-]+");
  }
}
