package io.heddle.northbound.client.everyday;

import com.google.protobuf.Message;
import io.heddle.model.net.SimilarNames;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.api.Filter;
import io.heddle.v1.api.ListHistoryRequest;
import java.util.List;

/** Reads the controller's rows by their classes. */
record Rows(HeddleClient client) {
  <T extends Message> List<Stored<T>> all(Class<T> type) {
    return list(type, List.of());
  }

  /** Returns the rows with this value. The field is written as for a {@link Filter}. */
  <T extends Message> List<Stored<T>> where(Class<T> type, String field, String value) {
    // An empty filter would select all rows without the field.
    return value.isEmpty()
        ? List.of()
        : list(type, List.of(Filter.newBuilder().setField(field).setValue(value).build()));
  }

  <T extends Message> List<Stored<T>> marked(Class<T> type, Mark mark, String name) {
    return where(type, "external_ids:" + mark.key(), name);
  }

  /** Returns the main row of a thing that the user names, or refuses the name. */
  <T extends Message> Stored<T> named(Class<T> type, Mark mark, String name) {
    var found = marked(type, mark, name);
    if (found.size() > 1) {
      throw CommandFailure.refused(
          "%d rows of kind %s have external_ids:%s=%s; remove that key from the copies"
              .formatted(found.size(), type.getSimpleName(), mark.key(), name));
    }
    return found.stream().findFirst().orElseThrow(() -> absent(type, mark, name));
  }

  /**
   * Returns a row that was created together with a thing, and that another client may have deleted.
   */
  <T extends Message> Stored<T> part(Class<T> type, Mark mark, String name) {
    return marked(type, mark, name).stream()
        .findFirst()
        .orElseThrow(
            () ->
                CommandFailure.refused(
                    "%s %s has lost its %s; heddlectl history shows the commit to roll back"
                        .formatted(mark, name, type.getSimpleName())));
  }

  CommandFailure absent(Class<? extends Message> type, Mark mark, String name) {
    var column = Schema.rows().kind(type).column("name");
    var names = all(type).stream().map(one -> column.text(one.row())).distinct().toList();
    return CommandFailure.refused(
        "there is no "
            + mark
            + " "
            + name
            + (names.contains(name)
                ? ": the "
                    + type.getSimpleName()
                    + " of that name was created in another way, so use heddlectl apply or delete"
                : SimilarNames.hint(name, names)));
  }

  /** Refuses a name that a row of this kind has. */
  void checkUnused(Class<? extends Message> type, String name) {
    if (!where(type, "name", name).isEmpty()) {
      throw CommandFailure.refused(
          "the " + type.getSimpleName() + " " + name + " exists already; choose another name");
    }
  }

  /** Returns the last revision that changed the configuration. */
  long configuration() {
    var history = client.history(ListHistoryRequest.newBuilder().setLimit(1).build());
    long listed = history.getCommitsCount() > 0 ? history.getCommits(0).getRevision() : 0;
    return Math.max(listed, history.getCompleteAfter());
  }

  private <T extends Message> List<Stored<T>> list(Class<T> type, List<Filter> filters) {
    return client.list(type.getSimpleName(), filters).stream()
        .map(row -> new Stored<>(row.getUuid(), type.cast(RowText.value(row))))
        .toList();
  }
}
