package io.heddle.it.compare;

import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.TracedNetwork.Wire;
import io.heddle.framework.packet.Packet;
import io.heddle.packets.TestScene;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Heddle's hosts in a scene. All that they do is kept as the lines of a packet file. */
final class TracedHosts implements Surroundings.Hosts {
  private final TestScene scene;
  private final List<String> lines = new ArrayList<>();

  TracedHosts(TestScene scene) {
    this.scene = scene;
  }

  /** Runs each command as soon as the rows that it names exist, and returns those that are left. */
  List<String> change(List<String> commands) {
    var left = new ArrayList<>(commands);
    while (left.removeIf(this::succeeds)) {}
    scene.perform("problems");
    return left;
  }

  private boolean succeeds(String command) {
    try {
      scene.perform(command);
      lines.add(command);
      return true;
    } catch (IllegalArgumentException refused) {
      return false;
    }
  }

  List<String> lines() {
    return lines;
  }

  @Override
  public List<String> with(String port) {
    return scene.fabric().hosts().stream()
        .filter(
            host ->
                host.wires().values().stream()
                    .anyMatch(
                        wire -> wire instanceof Wire.Interface one && one.name().equals(port)))
        .map(TracedNetwork.Host::name)
        .sorted()
        .toList();
  }

  @Override
  public List<String> uplinks(String port) {
    return scene.fabric().hosts().stream()
        .flatMap(host -> host.wires().values().stream())
        .flatMap(
            wire -> wire instanceof Wire.Interface one ? Stream.of(one.name()) : Stream.empty())
        .filter(name -> Machine.network(name).equals(port))
        .distinct()
        .sorted()
        .toList();
  }

  @Override
  public List<String> send(String host, String port, Packet packet) {
    var command = "send " + port + " at " + host + " " + packet;
    lines.add(command);
    var answer = scene.perform(command);
    lines.add("----");
    lines.addAll(answer);
    return answer;
  }

  @Override
  public List<String> late() {
    return List.of();
  }
}
