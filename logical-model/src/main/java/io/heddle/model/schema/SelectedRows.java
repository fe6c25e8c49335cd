package io.heddle.model.schema;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.UnchangedRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the rows that an {@link UnchangedRows} is about. */
public final class SelectedRows {
  private static final String EXTERNAL_IDS = "external_ids:";

  private final RowSource rows;

  /** Ports by their addresses, so that many selections in one switch read its ports only once. */
  private final Map<IndexKey, Map<Address, List<Row>>> ports = new HashMap<>();

  /**
   * @param rows must not change
   */
  public SelectedRows(RowSource rows) {
    this.rows = rows;
  }

  /** Empty if the kind cannot be selected in this way. */
  public Optional<List<Row>> of(UnchangedRows selection) {
    var address = parse(selection.getAddress());
    return Schema.rows()
        .kind(selection.getKind())
        .filter(
            kind ->
                selection.getAddress().isEmpty()
                    || (address.isPresent() && kind.type() == LogicalSwitchPort.class))
        .flatMap(kind -> key(kind, selection.getField(), selection.getValue()))
        .filter(key -> key.kind().indexes().contains(key.index()))
        .map(
            key ->
                address.isEmpty()
                    ? all(key)
                    : ports
                        .computeIfAbsent(key, this::byAddress)
                        .getOrDefault(address.get(), List.of()));
  }

  private List<Row> all(IndexKey key) {
    return rows.rows(key.kind().type(), key.index(), key.value());
  }

  private Map<Address, List<Row>> byAddress(IndexKey key) {
    var found = new HashMap<Address, List<Row>>();
    for (var row : all(key)) {
      addresses(row.as(LogicalSwitchPort.class))
          .distinct()
          .forEach(address -> found.computeIfAbsent(address, any -> new ArrayList<>()).add(row));
    }
    return found;
  }

  /**
   * Other indexes may differ between releases, so the result of a transaction must not depend on
   * them.
   */
  private static Optional<IndexKey> key(Kind kind, String field, String value) {
    if (field.startsWith(EXTERNAL_IDS)) {
      return Optional.of(field.substring(EXTERNAL_IDS.length()))
          .filter(DerivedIndexes.MARK_KEYS::contains)
          .map(key -> new IndexKey(kind, DerivedIndexes.MARKS, key + "=" + value));
    }
    boolean lasting =
        field.equals(DerivedIndexes.ADDRESS)
            || Stream.concat(kind.nameColumn().stream(), kind.references().stream())
                .anyMatch(column -> column.name().equals(field));
    return lasting ? Optional.of(new IndexKey(kind, field, value)) : Optional.empty();
  }

  /** The MAC and IP addresses among the words of a port, which may be invalid. */
  public static Stream<Address> addresses(LogicalSwitchPort port) {
    return Stream.concat(
            port.getAddressesList().stream(),
            Stream.of(port.getDynamicAddresses(), port.getOptionsOrDefault("virtual-ip", "")))
        .flatMap(value -> Stream.of(value.replace(',', ' ').split(" ", -1)))
        .flatMap(word -> parse(word.split("/", -1)[0]).stream());
  }

  private static Optional<Address> parse(String word) {
    return word.isEmpty()
        ? Optional.empty()
        : AddressText.mac(word).or(() -> AddressText.address(word));
  }
}
