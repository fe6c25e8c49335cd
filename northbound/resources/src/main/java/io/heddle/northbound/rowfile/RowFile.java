package io.heddle.northbound.rowfile;

import io.heddle.model.schema.TextCheck;
import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.MessageReader.FaultException;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Rows in a JSON or YAML 1.2 file: a single row, a list of rows or several documents. A row is its
 * message in protobuf's JSON form with a {@code kind} ("LogicalSwitch") or a {@code @type}
 * ("…/heddle.v1.LogicalSwitch"). It needs a {@code uuid} if its name does not identify it. A file
 * may also contain one whole transaction in protobuf's JSON form, recognised by its {@code
 * operations}.
 *
 * @param labels the name of each operation in messages: "FILE row 2 (LogicalSwitch s1)"
 * @param transaction all rows of the file
 */
public record RowFile(List<String> labels, Transaction transaction) {
  /** Maximum bytes of a file, and of the rows in it. */
  public static final int LENGTH = 64 << 20;

  /** The start of what "ovn-nbctl show", "list" and "ls-list" print. */
  private static final Pattern NBCTL_OUTPUT =
      Pattern.compile("\\s*(?:_uuid |(?:switch |router )?[0-9a-f-]{36} \\()");

  private static final String NBCTL_HINT =
      "is the output of ovn-nbctl; give rows in YAML or JSON, such as {kind: LogicalSwitch, name: blue}";

  /** All faults of a file, by row. */
  public static final class MalformedException extends Exception {
    private final transient List<String> faults;

    /** The rows without a fault. */
    private final transient Optional<RowFile> rest;

    MalformedException(List<String> faults) {
      this(faults, Optional.empty());
    }

    MalformedException(List<String> faults, Optional<RowFile> rest) {
      super(String.join("\n", faults));
      this.faults = List.copyOf(faults);
      this.rest = rest;
    }

    Optional<RowFile> rest() {
      return rest;
    }

    MalformedException(String fault) {
      this(List.of(fault));
    }

    public List<String> faults() {
      return faults;
    }
  }

  public static RowFile read(Path file) throws MalformedException {
    return parse(file.toString(), FileText.read(file));
  }

  /**
   * @param called the file's name in messages
   */
  public static RowFile read(String called, InputStream in) throws MalformedException {
    try {
      return parse(called, FileText.read(called, in));
    } catch (IOException e) {
      throw new MalformedException("cannot read " + called + ": " + UnusableFile.why(e));
    }
  }

  /**
   * @param file the file's name in messages
   */
  public static RowFile parse(String file, String text) throws MalformedException {
    return of(file, values(file, text));
  }

  static RowFile of(String file, List<FileValue> values) throws MalformedException {
    var parsed =
        values.size() == 1 && isTransaction(values.get(0))
            ? transaction(file, (Mapping) values.get(0))
            : new FileRows(file).read(values);
    var faults = TextCheck.faults(parsed.transaction);
    if (!faults.isEmpty()) {
      throw new MalformedException(
          faults.stream()
              .map(f -> parsed.labels.get(f.operation()) + ": " + f.field() + ": " + f.message())
              .toList());
    }
    return parsed;
  }

  static boolean isTransaction(FileValue value) {
    return value instanceof Mapping mapping && mapping.fields().containsKey("operations");
  }

  private static RowFile transaction(String file, Mapping value) throws MalformedException {
    var transaction = Transaction.newBuilder();
    try {
      MessageReader.read(value, transaction, "");
    } catch (FaultException e) {
      throw new MalformedException(file + ": " + e.getMessage());
    }
    var labels =
        IntStream.range(0, transaction.getOperationsCount())
            .mapToObj(i -> file + " operations[" + i + "]")
            .toList();
    return new RowFile(labels, transaction.build());
  }

  static List<FileValue> values(String file, String text) throws MalformedException {
    try {
      var values = Documents.read(text);
      if (!values.isEmpty()
          && values.stream().noneMatch(value -> isRow(value) || ResourceFile.isEntry(value))) {
        refuseKnownMistakes(file, text);
      }
      return values;
    } catch (SyntaxException e) {
      // A fault in any format, such as a repeated key, is not caused by an odd space.
      if (!(e instanceof SyntaxException.InAnyFormat) || NBCTL_OUTPUT.matcher(text).lookingAt()) {
        refuseKnownMistakes(file, text);
      }
      throw new MalformedException(file + ": " + e.getMessage());
    }
  }

  /** Reports the causes that the parser's message would hide. */
  private static void refuseKnownMistakes(String file, String text) throws MalformedException {
    var fault =
        NBCTL_OUTPUT.matcher(text).lookingAt()
            ? Optional.of(NBCTL_HINT)
            : OddSpaces.outsideWords(text);
    if (fault.isPresent()) {
      throw new MalformedException(file + ": " + fault.get());
    }
  }

  static boolean isRow(FileValue value) {
    return isTransaction(value)
        || (value instanceof Mapping mapping
            && (RowFields.text(mapping, "kind").isPresent()
                || RowFields.text(mapping, "@type").isPresent()));
  }
}
