package io.heddle.model.activity;

import io.heddle.v1.MemberActivity;

/** Describes this member and the hosts that it controls. */
@FunctionalInterface
public interface OwnActivity {
  OwnActivity UNKNOWN = MemberActivity::getDefaultInstance;

  MemberActivity read();
}
