package io.heddle.northbound.rowfile;

import io.heddle.model.schema.ModelLimits;
import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.FileValue.Scalar;
import io.heddle.northbound.rowfile.FileValue.Sequence;
import io.heddle.northbound.rowfile.FileValue.Style;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the values of a file from the events of a JSON or YAML parser. If a document is a list,
 * each of its elements counts as a document.
 */
final class ValueBuilder {
  /** Maximum nesting depth of lists and mappings; a transaction needs 7. */
  static final int DEPTH = 32;

  /**
   * The merge key of YAML 1.1. Its value, one or several mappings, supplies fields that are
   * missing.
   */
  private static final String MERGE = "<<";

  /** Invisible characters in text copied from web pages. No valid name begins or ends with them. */
  private static final String INVISIBLE = "\u200B\u2060\uFEFF\u00AD";

  private final List<FileValue> documents = new ArrayList<>();
  private final Deque<Open> open = new ArrayDeque<>();
  private final Map<String, FileValue> anchors = new HashMap<>();

  /** A list or mapping that has not ended yet. */
  private static final class Open {
    private final FileValue value;
    private final Optional<String> anchor;
    private String key;

    Open(FileValue value, Optional<String> anchor) {
      this.value = value;
      this.anchor = anchor;
    }
  }

  /** All documents of the file. */
  List<FileValue> documents() {
    return documents;
  }

  /** The line of the innermost open list or mapping; 0 if there is none. */
  int unclosed() {
    return open.isEmpty() ? 0 : open.peek().value.line();
  }

  /**
   * @param collection an empty list or mapping, filled by the next events
   * @param anchor the name by which {@link #alias} finds it
   */
  void begin(FileValue collection, Optional<String> anchor) throws SyntaxException {
    if (open.size() == DEPTH) {
      throw new SyntaxException.InAnyFormat(
          collection.line(), "more than " + DEPTH + " nested lists and objects");
    }
    if (expectsKey()) {
      throw new SyntaxException.InAnyFormat(
          collection.line(),
          "the name of a field must be text; put a text with {{ }} in quotation marks");
    }
    open.push(new Open(collection, anchor));
  }

  void end() throws SyntaxException {
    var ended = open.pop();
    if (ended.value instanceof Mapping mapping) {
      merge(mapping);
    }
    add(ended.value, ended.anchor);
  }

  void scalar(Scalar scalar, Optional<String> anchor) throws SyntaxException {
    var text = scalar.text();
    for (var invisible :
        text.isEmpty()
            ? List.<Character>of()
            : List.of(text.charAt(0), text.charAt(text.length() - 1))) {
      if (INVISIBLE.indexOf(invisible) >= 0) {
        throw new SyntaxException.InAnyFormat(
            scalar.line(), "delete the invisible character U+%04X".formatted((int) invisible));
      }
      if (scalar.style() == Style.PLAIN && OddSpaces.isOdd(invisible)) {
        throw new SyntaxException.InAnyFormat(scalar.line(), OddSpaces.remedy(invisible));
      }
    }
    if (expectsKey()) {
      key(scalar);
      anchor.ifPresent(name -> anchors.put(name, scalar));
    } else {
      add(scalar, anchor);
    }
  }

  void alias(String name, int line) throws SyntaxException {
    var value = anchors.get(name);
    if (value == null) {
      throw new SyntaxException.InAnyFormat(line, "there is no &" + name + " before *" + name);
    }
    if (!expectsKey()) {
      add(value, Optional.empty());
    } else if (value instanceof Scalar scalar) {
      key(scalar);
    } else {
      throw new SyntaxException.InAnyFormat(line, "the name of a field must be text");
    }
  }

  private boolean expectsKey() {
    var innermost = open.peek();
    return innermost != null && innermost.value instanceof Mapping && innermost.key == null;
  }

  private void key(Scalar scalar) throws SyntaxException {
    var innermost = open.peek();
    var before = ((Mapping) innermost.value).fields().get(scalar.text());
    if (before != null) {
      throw new SyntaxException.InAnyFormat(
          scalar.line(), scalar.text() + " is given twice, first in line " + before.line());
    }
    innermost.key = scalar.text();
  }

  private void add(FileValue value, Optional<String> anchor) throws SyntaxException {
    anchor.ifPresent(name -> anchors.put(name, value));
    var innermost = open.peek();
    if (innermost == null) {
      document(value);
    } else if (innermost.value instanceof Mapping mapping) {
      mapping.fields().put(innermost.key, value);
      innermost.key = null;
    } else if (innermost.value instanceof Sequence sequence) {
      sequence.elements().add(value);
      if (open.size() == 1) {
        bound(sequence.elements().size(), value.line());
      }
    }
  }

  private void document(FileValue value) throws SyntaxException {
    if (value instanceof Sequence sequence) {
      documents.addAll(sequence.elements());
    } else if (!(value instanceof Scalar scalar && scalar.style() == Style.ABSENT)) {
      documents.add(value);
    }
    bound(documents.size(), value.line());
  }

  private static void bound(int rows, int line) throws SyntaxException {
    if (rows > ModelLimits.OPERATIONS_PER_TRANSACTION) {
      throw new SyntaxException.InAnyFormat(
          line,
          "more than "
              + ModelLimits.OPERATIONS_PER_TRANSACTION
              + " rows (OPERATIONS_PER_TRANSACTION); split the file");
    }
  }

  private static void merge(Mapping into) throws SyntaxException {
    var merged = into.fields().remove(MERGE);
    if (merged == null) {
      return;
    }
    for (var from : merged instanceof Sequence several ? several.elements() : List.of(merged)) {
      if (!(from instanceof Mapping mapping)) {
        throw new SyntaxException.InAnyFormat(
            merged.line(), MERGE + " needs an object, such as *name");
      }
      mapping.fields().forEach(into.fields()::putIfAbsent);
    }
  }
}
