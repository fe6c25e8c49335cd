package io.heddle.packets;

import io.heddle.packets.Script.Entry;
import java.util.Collections;
import java.util.List;

/** Plays a file between its old format and a new installation. Each result is that of either. */
final class LaterFormatReplay extends Replay {
  private final List<String> old;

  LaterFormatReplay(Script script, Installation installation, OldFormats formats) {
    super(script, installation);
    this.old = formats.differences(script.path());
  }

  @Override
  boolean agrees(Entry question, List<String> actual) {
    return Collections.indexOfSubList(old, OldFormats.difference(question, actual)) >= 0;
  }
}
