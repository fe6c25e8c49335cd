package io.heddle.northbound.ovsdb.database;

import com.google.gson.JsonArray;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The databases of one server.
 *
 * @param serverId a random ID, new at each start
 */
public record Databases(UUID serverId, List<Database> all) {
  public Optional<Database> named(String name) {
    return all.stream().filter(database -> database.schema().name().equals(name)).findFirst();
  }

  public JsonArray names() {
    var names = new JsonArray();
    all.forEach(database -> names.add(database.schema().name()));
    return names;
  }
}
