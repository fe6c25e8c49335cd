package io.heddle.packets;

import io.heddle.model.MemoryStore;
import io.heddle.packets.Script.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * Plays one packet file in a {@link Variant}, and compares the results with those in the file.
 * Traces are left out, because they show the flows. Subclasses change the network or the
 * comparison.
 */
class Replay {
  final Script script;
  final TestScene scene;
  private final List<String> faults = new ArrayList<>();

  Replay(Script script, Installation installation, TestScene.Witness witness) {
    this.script = script;
    this.scene = new TestScene(new MemoryStore(), witness, installation);
  }

  Replay(Script script, Installation installation) {
    this(script, installation, TestScene.Witness.NOBODY);
  }

  /** Returns the faults. */
  List<String> play() {
    for (var entry : script.entries()) {
      if (entry.asks()) {
        if (compares(entry)) {
          ask(entry);
        } else {
          // Hosts forget learned flows and connections when they get the changes so far.
          scene.settle();
        }
      } else if (!entry.command().isEmpty()) {
        change(entry);
      }
    }
    return faults;
  }

  /** Selects the questions to ask. Only {@code send} has effects, so it must be among them. */
  boolean compares(Entry question) {
    return !question.command().startsWith("trace ");
  }

  void change(Entry entry) {
    script.play(entry, scene);
  }

  void ask(Entry question) {
    var actual = script.play(question, scene).expected();
    if (!agrees(question, actual)) {
      fault(question, "%n  is  %s%n  not %s".formatted(actual, question.expected()));
    }
  }

  boolean agrees(Entry question, List<String> actual) {
    return question.expected().equals(actual);
  }

  final void fault(Entry entry, String text) {
    faults.add("%s:%d: %s: %s".formatted(script.path(), entry.number(), entry.line(), text));
  }
}
