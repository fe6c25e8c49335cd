package io.heddle.northbound.ovsdb.json;

import com.google.gson.JsonElement;
import io.heddle.model.relation.OvsdbError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The UUIDs behind the names of new rows in one transaction (RFC 7047, section 5.1, named-uuid).
 */
final class NamedUuids {
  private final Supplier<UUID> draw;
  private final Map<String, UUID> uuids = new HashMap<>();
  private final Set<String> given = new HashSet<>();

  /**
   * @param draw supplies unique UUIDs
   */
  NamedUuids(Supplier<UUID> draw) {
    this.draw = draw;
  }

  UUID draw() {
    return draw.get();
  }

  /** The UUID for a name, which may be used before the row with that name is inserted. */
  UUID uuid(String name) {
    return uuids.computeIfAbsent(name, n -> draw.get());
  }

  /** Assigns the name to a new row. */
  UUID give(JsonElement name) throws OvsdbErrorException {
    if (!given.add(name.getAsString())) {
      throw OvsdbErrorException.at(
          name,
          OvsdbError.DUPLICATE_UUID_NAME,
          "This \"uuid-name\" appeared on an earlier \"insert\" operation.");
    }
    return uuid(name.getAsString());
  }

  /** Assigns the name to a new row whose UUID the client has chosen. */
  void give(JsonElement name, UUID uuid) throws OvsdbErrorException {
    give(name);
    uuids.put(name.getAsString(), uuid);
  }
}
