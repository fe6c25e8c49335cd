package io.heddle.northbound.rowfile;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.heddle.model.net.SimilarNames;
import io.heddle.model.store.Edit;
import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.FileValue.Scalar;
import io.heddle.northbound.rowfile.FileValue.Sequence;
import io.heddle.northbound.rowfile.MessageReader.FaultException;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A JSON or YAML file with resources, such as {@code - network: {name: web, subnets:
 * [10.0.1.0/24]}}, and with rows. Any other entry describes the file: {@code owner}, {@code prune},
 * and the lists {@code resources} and {@code absent}.
 */
public final class ResourceFile {
  private static final List<String> OF_FILE = List.of("owner", "prune", "resources", "absent");
  private static final List<String> KINDS =
      Resource.getDescriptor().getRealOneofs().getFirst().getFields().stream()
          .map(FieldDescriptor::getName)
          .toList();

  private final String called;
  private final List<String> faults;
  private final List<FileValue> resources = new ArrayList<>();
  private final List<FileValue> absent = new ArrayList<>();
  private final ResourceChange.Builder settings = ResourceChange.newBuilder();
  private final Set<String> unread = new LinkedHashSet<>();
  private boolean listsResources;

  /** Whether its owner or its pruning may differ from what was read. */
  private boolean doubtful;

  /** The rows of a file that is a transaction. */
  private Optional<RowFile> operations = Optional.empty();

  /**
   * The options of the commands that read files.
   *
   * @param absent whether the resources are removed
   */
  public record Options(Optional<String> owner, boolean prune, boolean absent, boolean takeOver) {
    public static final Options NONE = new Options(Optional.empty(), false, false, false);
  }

  /**
   * @param faults gets its mistakes
   */
  ResourceFile(String called, List<FileValue> values, List<String> faults) {
    this.called = called;
    this.faults = faults;
    if (values.isEmpty()) {
      fault("is empty; give resources or rows");
    }
    if (values.size() == 1 && RowFile.isTransaction(values.getFirst())) {
      listsResources = true;
      operations = rows(values);
      return;
    }
    for (var value : values) {
      if (value instanceof Mapping mapping && describesFile(mapping)) {
        mapping.fields().forEach(this::describe);
      } else {
        resources.add(value);
      }
    }
  }

  /**
   * @param called the name of the text in messages
   */
  public static ResourceChange parse(String called, String text, Options options)
      throws RowFile.MalformedException {
    var faults = new ArrayList<String>();
    var change =
        FileOwners.combine(
            List.of(new ResourceFile(called, RowFile.values(called, text), faults)),
            options,
            faults);
    if (!faults.isEmpty()) {
      throw new RowFile.MalformedException(faults);
    }
    return change;
  }

  /** Whether an entry is a resource, or describes a file of them. */
  static boolean isEntry(FileValue value) {
    return value instanceof Mapping mapping
        && !RowFile.isRow(value)
        && (hasKey(mapping, KINDS) || hasKey(mapping, OF_FILE));
  }

  private static boolean hasKey(Mapping mapping, List<String> keys) {
    return mapping.fields().keySet().stream().map(KindNames::plain).anyMatch(keys::contains);
  }

  private static boolean describesFile(Mapping mapping) {
    return !mapping.fields().isEmpty() && !RowFile.isRow(mapping) && !hasKey(mapping, KINDS);
  }

  String owner() {
    return settings.getOwner();
  }

  boolean prunes() {
    return settings.getPrune();
  }

  /** Whether it says what its owner has, even if that is nothing. */
  boolean listsResources() {
    return listsResources || !resources.isEmpty();
  }

  /** Reports a mistake of the whole file. */
  void fault(String fault) {
    doubtful = true;
    faults.add(called + ": " + fault);
  }

  boolean isDoubtful() {
    return doubtful;
  }

  /** As ResourceChange.unread, once the resources are read. */
  Set<String> unread() {
    return unread;
  }

  private void describe(String key, FileValue value) {
    var name = KindNames.plain(key);
    try {
      if (!OF_FILE.contains(name)) {
        if (!(value instanceof Scalar)) {
          unread.add(
              value instanceof Mapping fields ? RowFields.text(fields, "name").orElse("") : "");
        }
        var known =
            Stream.concat(OF_FILE.stream(), KINDS.stream().filter(kind -> !kind.equals("row")))
                .toList();
        var similar = SimilarNames.hint(key, known);
        throw new FaultException(
            key,
            "there is no such field"
                + (similar.isEmpty()
                    ? "; a row needs a kind, and other entries have " + String.join(", ", known)
                    : similar),
            value.line());
      } else if (name.equals("resources") || name.equals("absent")) {
        if (!(value instanceof Sequence list)) {
          unread.add("");
          throw new FaultException(name, "must be a list, such as []", value.line());
        }
        listsResources |= name.equals("resources");
        (name.equals("absent") ? absent : resources).addAll(list.elements());
        return;
      }
      var former = owner();
      ResourceFields.refuseEmpty(name, value);
      MessageReader.read(new Mapping(Map.of(name, value), value.line()), settings, "");
      settings.setOwner(owner().strip());
      if (!former.isEmpty() && !former.equals(owner())) {
        throw new FaultException(
            name, "the file has the owner " + former + " already", value.line());
      }
    } catch (FaultException e) {
      fault(e.getMessage());
    }
  }

  /**
   * @param owned whether the file, its directory or an option gives an owner
   * @param removed whether an option removes them
   */
  List<Resource> resources(boolean owned, boolean removed) {
    return operations.map(this::wrapped).orElseGet(() -> read(resources, owned, removed));
  }

  List<Resource> absent(boolean owned) {
    return read(absent, owned, true);
  }

  private List<Resource> read(List<FileValue> values, boolean owned, boolean removed) {
    var all = new ArrayList<Resource>();
    for (var value : values) {
      if (!(value instanceof Mapping mapping)) {
        fault("write a resource such as {network: {name: web}} (line " + value.line() + ")");
      } else if (!RowFile.isRow(mapping)) {
        ResourceFields.read(mapping, called, owned, removed, faults)
            .ifPresentOrElse(all::add, () -> addUnread(mapping));
      }
    }
    Optional.of(values.stream().filter(RowFile::isRow).toList())
        .filter(rows -> !rows.isEmpty())
        .flatMap(this::rows)
        .map(this::wrapped)
        .stream()
        .flatMap(List::stream)
        .map(row -> withIpsec(row, values))
        .forEach(all::add);
    return all;
  }

  /**
   * A row cannot tell "ipsec: false" from a missing field, which leaves the setting of others as it
   * is.
   */
  private static Resource withIpsec(Resource row, List<FileValue> values) {
    boolean given =
        row.getRow().getRow().is(NbGlobal.class)
            && row.getRow().getUuid().isEmpty()
            && values.stream()
                .anyMatch(
                    value ->
                        value instanceof Mapping fields
                            && RowFields.text(fields, "ipsec").isPresent());
    var marked = row.toBuilder();
    if (given) {
      marked.getRowBuilder().getUpdateMaskBuilder().addPaths("ipsec");
    }
    return marked.build();
  }

  /** No other entry can name a rule, a floating IP or a guard. */
  private void addUnread(Mapping entry) {
    entry
        .fields()
        .forEach(
            (kind, value) -> {
              var name =
                  value instanceof Mapping fields
                      ? RowFields.text(fields, "name")
                      : Optional.<String>empty();
              if (name.isPresent()
                  || !Set.of("rule", "floating", "guard", "owner")
                      .contains(KindNames.plain(kind))) {
                unread.add(name.orElse(""));
              }
            });
  }

  private Optional<RowFile> rows(List<FileValue> values) {
    try {
      return Optional.of(RowFile.of(called, values));
    } catch (RowFile.MalformedException e) {
      faults.addAll(e.faults());
      values.stream()
          .flatMap(row -> RowFields.text((Mapping) row, "name").stream())
          .forEach(unread::add);
      return e.rest();
    }
  }

  private List<Resource> wrapped(RowFile rows) {
    var all = rows.transaction().getOperationsList();
    if (!rows.transaction().equals(Edit.transaction(all))
        || !all.stream().allMatch(Operation::hasPut)) {
      fault("is a saved plan or another transaction; apply it alone, without options about owners");
      return List.of();
    }
    return IntStream.range(0, all.size())
        .mapToObj(
            i ->
                Resource.newBuilder()
                    .setRow(all.get(i).getPut())
                    .setSource(rows.labels().get(i))
                    .build())
        .toList();
  }
}
