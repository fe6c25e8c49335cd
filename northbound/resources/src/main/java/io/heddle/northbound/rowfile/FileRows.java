package io.heddle.northbound.rowfile;

import com.google.protobuf.Any;
import io.heddle.model.schema.Kind;
import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.MessageReader.FaultException;
import io.heddle.northbound.rowfile.RowFile.MalformedException;
import io.heddle.v1.Operation;
import io.heddle.v1.Put;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Builds a transaction from the rows of a file, which may contain each row only once. */
final class FileRows {
  private final String file;
  private final List<String> labels = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();
  private final Transaction.Builder transaction = Transaction.newBuilder();

  /** Rows by kind and UUID, and by kind and name. */
  private final Map<List<String>, Written> uuids = new HashMap<>();

  private final Map<List<String>, Written> names = new HashMap<>();

  private long bytes;

  /**
   * @param row its number in the file, from 1
   * @param byName whether the row is identified only by its name
   */
  private record Written(int row, boolean byName) {}

  FileRows(String file) {
    this.file = file;
  }

  RowFile read(List<FileValue> values) throws MalformedException {
    var read = new ArrayList<String>();
    for (var value : values) {
      var label = file + " row " + (labels.size() + 1) + describe(value);
      labels.add(label);
      try {
        var put = put(value);
        bytes += put.getSerializedSize();
        if (bytes > RowFile.LENGTH) {
          throw new MalformedException(
              file
                  + ": the rows take more than "
                  + (RowFile.LENGTH >> 20)
                  + " MiB (RowFile.LENGTH)");
        }
        transaction.addOperations(Operation.newBuilder().setPut(put));
        read.add(label);
      } catch (FaultException e) {
        faults.add(label + ": " + e.getMessage());
      }
    }
    if (labels.isEmpty()) {
      faults.add(file + ": no rows");
    }
    if (!faults.isEmpty()) {
      throw new MalformedException(faults, Optional.of(new RowFile(read, transaction.build())));
    }
    return new RowFile(List.copyOf(labels), transaction.build());
  }

  private static String describe(FileValue value) {
    if (!(value instanceof Mapping row)) {
      return "";
    }
    var name = RowFields.text(row, "name").or(() -> RowFields.text(row, "uuid"));
    return RowFields.kind(row)
        .map(kind -> " (" + kind + name.map(n -> " " + n).orElse("") + ")")
        .orElse("");
  }

  private Put put(FileValue value) throws FaultException {
    if (!(value instanceof Mapping fields)) {
      throw new FaultException("", "is not an object with fields", value.line());
    }
    var kind =
        RowFields.kind(fields)
            .orElseThrow(
                () -> new FaultException("", RowFields.unknownKind(fields), fields.line()));
    var uuid = RowFields.text(fields, "uuid").orElse("");
    var row = kind.prototype().newBuilderForType();
    MessageReader.read(RowFields.own(kind, fields), row, "");
    var message = row.build();
    writeOnce(kind, uuid, kind.nameOf(message), fields.line());
    return Put.newBuilder().setUuid(uuid).setRow(Any.pack(message)).build();
  }

  /** Refuses a second version of the same row, which would silently replace the first. */
  private void writeOnce(Kind kind, String uuid, Optional<String> name, int line)
      throws FaultException {
    var written = new Written(labels.size(), uuid.isEmpty());
    var same =
        uuid.isEmpty()
            ? null
            : uuids.putIfAbsent(List.of(kind.name(), uuid.toLowerCase(Locale.ROOT)), written);
    if (same == null && name.isPresent()) {
      var named = names.putIfAbsent(List.of(kind.name(), name.get()), written);
      same = named != null && (named.byName || written.byName) ? named : null;
    }
    if (same != null) {
      throw new FaultException("", "is the same row as row " + same.row, line);
    }
  }
}
