package io.heddle.feature.l3;

import io.heddle.engine.Relation;
import io.heddle.v1.LogicalRouter;
import java.util.OptionalInt;
import java.util.UUID;

/** The connection tracking zones of routers, which address translation and routes both use. */
public final class RouterZones {
  public static final String OPTION = "snat-ct-zone";

  /** Routers that translate addresses without having Nat rows, each mapped to itself. */
  public static final Relation<UUID, UUID> TRANSLATING = Relation.union("TRANSLATING_ROUTERS");

  private RouterZones() {}

  /** The zone in {@code options:snat-ct-zone}, in which the host itself may track connections. */
  public static OptionalInt requested(LogicalRouter row) {
    var text = row.getOptionsOrDefault(OPTION, "").strip();
    return !text.isEmpty() && text.matches("\\d{1,5}") && Integer.parseInt(text) <= 0xffff
        ? OptionalInt.of(Integer.parseInt(text))
        : OptionalInt.empty();
  }
}
