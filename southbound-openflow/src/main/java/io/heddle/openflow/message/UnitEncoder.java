package io.heddle.openflow.message;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.heddle.plan.Unit;
import java.time.Duration;

/**
 * Caches encoded units for a short time, so that a unit sent to many switches is encoded once. The
 * encoded flows of a whole network would take too much memory. Weak keys compare by identity, so no
 * unit is hashed, and an entry ends with the last plan that holds its unit.
 */
public final class UnitEncoder {
  /** How long unused bytes are kept. */
  private static final Duration KEPT = Duration.ofSeconds(30);

  private final LoadingCache<Unit, UnitBytes> cache;

  /**
   * @param limited whether the switches have meters for the flows
   */
  public UnitEncoder(boolean limited) {
    this.cache =
        CacheBuilder.newBuilder()
            .weakKeys()
            .expireAfterAccess(KEPT)
            .build(CacheLoader.from(unit -> UnitBytes.of(unit, limited)));
  }

  public UnitBytes encode(Unit unit) {
    return cache.getUnchecked(unit);
  }

  /**
   * Removes expired entries. Must be called periodically, because the cache expires entries only
   * when it is used.
   */
  public void forgetOld() {
    cache.cleanUp();
  }
}
