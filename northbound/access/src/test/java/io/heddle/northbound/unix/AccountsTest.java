package io.heddle.northbound.unix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class AccountsTest {
  @Test
  void readsTheUserDatabase() {
    var root = UserDatabase.account(0);
    assertEquals("root", root.name());
    assertTrue(root.groups().contains("root"), root.toString());
    assertEquals(new Account(-5, "4294967291", Set.of()), UserDatabase.account(-5));
  }

  @Test
  void theLastResultAppliesWhileTheDirectoryHangs() {
    var member = new Account(1000, "alice", Set.of("heddle"));
    var answer = new AtomicReference<>(CompletableFuture.completedFuture(member));
    var now = new AtomicReference<>(Instant.ofEpochSecond(100));
    var accounts = new Accounts(_ -> answer.get().join(), now::get);
    assertEquals(member, accounts.of(1000));

    answer.set(new CompletableFuture<>());
    now.set(now.get().plusSeconds(2));
    assertEquals(member, accounts.of(1000));

    var former = new Account(1000, "alice", Set.of());
    answer.get().complete(former);
    // The one thread has stored that result when it answers for another user.
    assertEquals(former, accounts.of(1001));
    assertEquals(former, accounts.of(1000));
  }
}
