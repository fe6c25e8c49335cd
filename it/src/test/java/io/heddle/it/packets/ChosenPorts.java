package io.heddle.it.packets;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The source ports that connection tracking chose because a connection's own port was taken. Linux
 * chooses at random, and the tracer takes the next one.
 */
final class ChosenPorts {
  private static final Pattern ENDS =
      Pattern.compile("ip6? (\\S+) > (\\S+) .*?(tcp|udp) (\\d+) > (\\d+)");

  private record Ends(String source, String destination, String protocol, int from, int to) {
    static Optional<Ends> of(String text) {
      var found = ENDS.matcher(text);
      return found.find()
          ? Optional.of(
              new Ends(
                  found.group(1),
                  found.group(2),
                  found.group(3),
                  Integer.parseInt(found.group(4)),
                  Integer.parseInt(found.group(5))))
          : Optional.empty();
    }

    Ends from(int port) {
      return new Ends(source, destination, protocol, port, to);
    }

    String ports() {
      return protocol + " " + from + " > " + to;
    }

    Ends reversed() {
      return new Ends(destination, source, protocol, to, from);
    }
  }

  private record Choice(Ends traced, int real) {}

  private final List<Choice> choices = new ArrayList<>();

  /** Addresses a reply to the port that the switch chose. */
  Packet toReal(Packet packet) {
    var ends = Ends.of(packet.toString()).map(Ends::reversed);
    for (var choice : choices) {
      if (ends.equals(Optional.of(choice.traced()))) {
        var field = choice.traced().protocol().equals("tcp") ? Field.TCP_DST : Field.UDP_DST;
        return packet.with(field, Bits.of(choice.real()));
      }
    }
    return packet;
  }

  /** Returns the results of a switch for a packet, with the ports that the tracer chose. */
  List<String> asTraced(Packet sent, List<String> real, List<String> traced) {
    var own = Ends.of(sent.toString()).map(Ends::from);
    var results = new ArrayList<>(real);
    for (int i = 0; i < Math.min(real.size(), traced.size()); i++) {
      var is = Ends.of(real.get(i));
      var should = Ends.of(traced.get(i));
      if (is.isEmpty() || should.isEmpty() || is.equals(should)) {
        continue;
      }
      var answered = new Choice(should.get().reversed(), is.get().to());
      if (choices.contains(answered)
          && answered.traced().from(answered.real()).equals(is.get().reversed())) {
        // A mirror has copied the reply before its translation.
        results.set(i, real.get(i).replace(is.get().ports(), should.get().ports()));
        continue;
      }
      int port = is.get().from();
      // The tracer may have given this port to an earlier connection, and the switch another one.
      boolean takenEarlier = choices.stream().anyMatch(c -> c.traced().equals(is.get()));
      boolean chosen =
          own.filter(p -> p != should.get().from() && (p != port || takenEarlier)).isPresent();
      if (chosen && should.get().from(port).equals(is.get())) {
        choices.add(0, new Choice(should.get(), port));
        results.set(i, real.get(i).replace(is.get().ports(), should.get().ports()));
      }
    }
    return results;
  }
}
