package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class DropSamplesTest {
  private static final Pattern SAMPLE =
      Pattern.compile("sample\\(probability=65535,collector_set_id=7,obs_domain_id=(\\d+),");

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  /** The observation domains of a packet's samples, in hexadecimal. */
  private List<String> domains(String send) {
    var trace = String.join("\n", scene.perform(send.replaceFirst("send", "trace")));
    return SAMPLE
        .matcher(trace)
        .results()
        .map(found -> Long.toHexString(Long.parseLong(found.group(1))))
        .toList();
  }

  @Test
  void eachDroppedPacketHasOneSampleWithTheKeyOfItsDatapath() throws IOException {
    var sends = new ArrayList<String>();
    for (var entry : Script.read(Script.FOLDER.resolve("drop-samples.packets")).entries()) {
      if (entry.command().startsWith("send")) {
        sends.add(entry.command());
      } else if (!entry.command().isEmpty()) {
        scene.perform(entry.command());
      }
    }
    var ofSwitch = List.of("1000001");
    var ofRouter = List.of("1000002");
    assertEquals(
        List.of(List.of(), ofSwitch, ofSwitch, ofSwitch, ofSwitch, ofSwitch, ofRouter, ofRouter),
        sends.stream().map(this::domains).toList());
    scene.perform("row SamplingApp type=drop id=42");
    assertEquals(List.of("2a000001"), domains(sends.get(1)));
  }
}
