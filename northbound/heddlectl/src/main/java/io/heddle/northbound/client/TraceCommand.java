package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.TraceOutput;
import io.heddle.northbound.client.text.TracePicture;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.v1.api.TraceRequest;
import io.heddle.v1.api.TraceResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tells whether a port reaches another one, and why. */
@Command(
    name = "trace",
    description = {
      "Tells whether a logical port reaches another one, or an IP address, and what happens to the"
          + " packet and to its reply.",
      "Example: heddlectl trace vm1 vm2 tcp 443"
    })
final class TraceCommand extends Subcommand {
  /** Exit status if packets or replies do not arrive. */
  private static final int UNREACHABLE = 1;

  private static final int SECONDS = 3;

  @Parameters(
      index = "0",
      paramLabel = "FROM",
      description = "the port that sends, or the IP address of a machine outside")
  private String from;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TO",
      description =
          "another port, an IP address, a load balancer, or a name that the switch resolves")
  private String to = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "PROTOCOL",
      description = "tcp, udp, sctp or icmp (default: icmp, a ping)")
  private String protocol = "";

  @Parameters(index = "3", arity = "0..1", paramLabel = "PORT", description = "as in tcp 443")
  private int port;

  @Option(
      names = "--packet",
      paramLabel = "PACKET",
      description =
          "trace this packet instead, with all flows: \"eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2"
              + " icmp echo\"")
  private String packet = "";

  @Option(
      names = "--ct",
      paramLabel = "STATE",
      description =
          "the state of the packet's connection, such as est,rpl; if repeated, one for each"
              + " look-up, and the last for all others (default: a new connection)")
  private List<String> states = List.of();

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      description = "length of the packets with their IP headers, to find MTU problems")
  private int size;

  @Option(
      names = "--live",
      description = {
        "also compare with the flows of the switches, and watch their counters to see how far real"
            + " packets get; send some meanwhile, for example with ping"
      })
  private boolean live;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "how long --live watches the counters (default: 3)")
  private Optional<Integer> seconds;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "also draw the path as an SVG picture; - prints only the picture")
  private String picture = "";

  @Option(names = "--verbose", description = "also print all flows on the way")
  private boolean verbose;

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    if (to.isEmpty() == packet.isEmpty()) {
      throw usageError(
          to.isEmpty()
              ? "Missing required parameter: 'TO' (or --packet)"
              : "--packet cannot be combined with TO");
    }
    if (packet.isEmpty() && !states.isEmpty()) {
      throw usageError("--ct needs --packet");
    }
    if (!packet.isEmpty() && (live || size != 0 || !picture.isEmpty())) {
      throw usageError("--packet cannot be combined with --live, --size and --svg");
    }
    if (seconds.isPresent() && !live) {
      throw usageError("--seconds needs --live");
    }
    if (seconds.filter(number -> number < 0).isPresent() || size < 0) {
      throw usageError("--seconds and --size cannot be negative");
    }
    var request =
        TraceRequest.newBuilder()
            .setFrom(from)
            .setTo(to)
            .setProtocol(protocol)
            .setPort(port)
            .setPacket(packet)
            .addAllConnectionStates(states)
            .setFlows(verbose || json || !packet.isEmpty())
            .setSize(size)
            .setLive(live)
            .setWatchSeconds(live ? seconds.orElse(SECONDS) : 0)
            .build();
    try (var client = connect()) {
      var answer = client.northbound().trace(request);
      boolean onlyPicture = picture.equals("-");
      if (!picture.isEmpty()) {
        var drawn = TracePicture.of(answer);
        if (onlyPicture) {
          out().print(drawn);
        } else {
          write(drawn);
        }
      }
      if (!onlyPicture) {
        out().print(json ? TraceOutput.json(answer) + "\n" : TraceOutput.text(answer));
      }
      return works(answer) ? 0 : UNREACHABLE;
    }
  }

  private static boolean works(TraceResponse answer) {
    return answer.getWorks() && (!answer.hasLive() || answer.getLive().getWorks());
  }

  private void write(String drawn) {
    try {
      Files.writeString(Path.of(picture), drawn);
    } catch (IOException e) {
      throw CommandFailure.invalid(UnusableFile.unwritable(Path.of(picture), e));
    } catch (InvalidPathException e) {
      throw usageError("--svg: " + e.getMessage());
    }
  }
}
