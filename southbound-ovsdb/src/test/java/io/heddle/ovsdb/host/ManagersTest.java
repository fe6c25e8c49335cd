package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ManagersTest {
  @Test
  void allSpellingsOfAnAddressNameOneManager() {
    var target = "ssl:[2001:db8:0:0:0:0:0:12]:6640";
    assertTrue(Managers.same(target, "ssl:[2001:DB8::12]:6640"));
    assertFalse(Managers.same(target, "ssl:[2001:db8::13]:6640"));
    assertFalse(Managers.same(target, "ssl:[2001:db8::12]:6641"));
    assertFalse(Managers.same(target, "tcp:[2001:db8::12]:6640"));
    assertFalse(Managers.same(target, "unix:/run/]["));
  }
}
