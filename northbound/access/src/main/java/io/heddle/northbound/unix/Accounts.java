package io.heddle.northbound.unix;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.heddle.runtime.BackgroundTasks;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cache of the user database. Callers are I/O threads, and a directory service such as LDAP can
 * hang. So lookups have their own thread, and the last result applies while one is overdue or
 * fails.
 */
final class Accounts {
  private static final Logger LOG = LoggerFactory.getLogger(Accounts.class);
  private static final Duration FRESH = Duration.ofSeconds(2);
  private static final Duration FIRST_WAIT = Duration.ofSeconds(5);
  private static final Duration LATER_WAIT = Duration.ofMillis(500);
  private static final int CACHED = 1024;

  static final Accounts SYSTEM = new Accounts(UserDatabase::account, InstantSource.system());

  private final IntFunction<Account> database;
  private final InstantSource clock;
  private final LoadingCache<Integer, Entry> entries =
      CacheBuilder.newBuilder().maximumSize(CACHED).build(CacheLoader.from(Entry::new));
  private final Executor thread =
      new ThreadPoolExecutor(
          0,
          1,
          5,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          BackgroundTasks.daemon("heddle-users"));

  Accounts(IntFunction<Account> database, InstantSource clock) {
    this.database = database;
    this.clock = clock;
  }

  Account of(int uid) {
    return entries.getUnchecked(uid).current();
  }

  private final class Entry {
    private final int uid;
    private volatile Optional<Account> last = Optional.empty();
    private CompletableFuture<?> lookup = CompletableFuture.completedFuture(null);
    private Instant asked = Instant.EPOCH;

    Entry(int uid) {
      this.uid = uid;
    }

    synchronized Account current() {
      var now = clock.instant();
      if (lookup.isDone() && Duration.between(asked, now).abs().compareTo(FRESH) >= 0) {
        asked = now;
        var started = CompletableFuture.runAsync(this::look, thread);
        lookup = started;
        var wait = last.isEmpty() ? FIRST_WAIT : LATER_WAIT;
        started.copy().completeOnTimeout(null, wait.toMillis(), TimeUnit.MILLISECONDS).join();
      }
      return last.orElseGet(() -> Account.unnamed(uid));
    }

    private void look() {
      try {
        last = Optional.of(database.apply(uid));
      } catch (UncheckedIOException e) {
        LOG.debug("user {} keeps its last groups", uid, e);
      }
    }
  }
}
