package io.heddle.northbound.client;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import io.heddle.client.RunningCapture;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.file.Pcapng;
import io.heddle.northbound.client.text.CaptureText;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.v1.CaptureEvent;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.CaptureResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows real packets, at one port or along their way. */
@Command(
    name = "capture",
    description = {
      "Prints the real packets of a port. With a second end, follows them and their replies across"
          + " all hosts, and tells where they are lost. Ctrl-C ends it with that result.",
      "Examples: heddlectl capture vm1 tcp 443; heddlectl capture vm1 vm2 --seconds 10"
    })
final class CaptureCommand extends Subcommand {
  private static final Set<String> PROTOCOLS = Set.of("tcp", "udp", "sctp", "icmp", "ping", "arp");

  /** How long the result may take after Ctrl-C. */
  private static final Duration ENDING = Duration.ofSeconds(30);

  @Parameters(
      index = "0",
      paramLabel = "FROM",
      description =
          "a port; without TO also a router or a provider network, for its uplink; with TO also the IP address of a machine outside")
  private String from;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TO",
      description = "another port, an IP address or a load balancer; may be left out")
  private String second = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "PROTOCOL",
      description = "tcp, udp, sctp or icmp; without TO also arp (default: all)")
  private String third = "";

  @Parameters(index = "3", arity = "0..1", paramLabel = "PORT", description = "as in tcp 443")
  private String fourth = "";

  @Option(
      names = "--address",
      paramLabel = "ADDRESS",
      description = "without TO: only packets from or to this IP address")
  private String address = "";

  @Option(names = "--payload", description = "keep whole frames, not only their headers")
  private boolean payload;

  @Option(
      names = {"-w", "--write"},
      paramLabel = "FILE",
      description =
          "write pcapng instead of lines; - is the standard output, as for wireshark -k -i -")
  private String file = "";

  @Option(names = "--seconds", paramLabel = "N", description = "end after this time")
  private Optional<Integer> seconds = Optional.empty();

  @Option(
      names = {"-c", "--count"},
      paramLabel = "N",
      description = "end after this many copies")
  private long count = Long.MAX_VALUE;

  @Option(
      names = {"-q", "--quiet"},
      description = "print only the result")
  private boolean quiet;

  @Option(names = "--json", description = "print one event per line, as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var request = request();
    var ended = new CountDownLatch(1);
    try (var client = connect()) {
      var capture = client.northbound().capture(request);
      var hook = new Thread(() -> finish(capture, ended));
      Runtime.getRuntime().addShutdownHook(hook);
      // A refused capture leaves an earlier file as it is.
      try (var to = open()) {
        return follow(capture, file.isEmpty() ? Optional.empty() : Optional.of(new Pcapng(to)));
      } finally {
        out().flush();
        err().flush();
        ended.countDown();
        forget(hook);
      }
    } catch (IOException e) {
      if (file.equals("-")) {
        // The reader of the pipe has ended.
        return 0;
      }
      throw CommandFailure.invalid(UnusableFile.unwritable(Path.of(file), e));
    }
  }

  private static void finish(RunningCapture capture, CountDownLatch ended) {
    if (ended.getCount() > 0) {
      capture.stop();
      var unused = Uninterruptibles.awaitUninterruptibly(ended, ENDING);
    }
  }

  private static void forget(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The hook is running.
    }
  }

  private CaptureRequest request() {
    if (seconds.filter(number -> number < 1).isPresent() || count < 1) {
      throw usageError("--seconds and --count must be at least 1");
    }
    var rest = new ArrayDeque<>(List.of(second, third, fourth));
    rest.removeIf(String::isEmpty);
    var request = CaptureRequest.newBuilder().setFrom(from).setAddress(address).setPayload(payload);
    if (!rest.isEmpty() && !PROTOCOLS.contains(rest.peek().toLowerCase(Locale.ROOT))) {
      request.setTo(rest.remove());
    }
    request.setProtocol(Objects.requireNonNullElse(rest.poll(), ""));
    if (!rest.isEmpty()) {
      var port = String.join(" ", rest).replaceFirst("(?i)^port ", "");
      request.setPort(
          Optional.ofNullable(Ints.tryParse(port))
              .filter(number -> number > 0)
              .orElseThrow(() -> usageError(port + " is not a port, 1 to 65535")));
    }
    boolean onlyResult = quiet && file.isEmpty() && count == Long.MAX_VALUE;
    return request.setSeconds(seconds.orElse(0)).setOnlyResult(onlyResult).build();
  }

  /** Others must not read the packets. A named pipe stays as it is. */
  private OutputStream open() throws IOException {
    if (file.isEmpty()) {
      return OutputStream.nullOutputStream();
    } else if (file.equals("-")) {
      return connector().bytes(commandLine());
    }
    var own = PosixFilePermissions.fromString("rw-------");
    if (Files.isRegularFile(Path.of(file))) {
      Files.setPosixFilePermissions(Path.of(file), own);
    }
    return Channels.newOutputStream(
        Files.newByteChannel(
            Path.of(file),
            Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(own)));
  }

  private int follow(RunningCapture capture, Optional<Pcapng> pcapng) throws IOException {
    var text = file.equals("-") ? err() : out();
    var start = capture.start();
    if (json) {
      text.println(RowText.json(CaptureEvent.newBuilder().setStart(start).build()));
    } else {
      err().println(RowText.safe("capturing " + start.getDescription()));
    }
    err().flush();
    long left = count;
    var event = capture.next();
    for (; !event.hasResult(); event = capture.next()) {
      var packets = event.getPackets().getPacketsList().stream().limit(left).toList();
      if (pcapng.isPresent()) {
        pcapng.get().write(packets);
      } else if (!quiet) {
        packets.forEach(
            packet -> text.println(json ? RowText.json(packet) : CaptureText.line(packet)));
      }
      if (text.checkError()) {
        return 0;
      } else if (left > 0 && left == packets.size()) {
        capture.stop();
      }
      left -= packets.size();
    }
    text.print(json ? RowText.json(event) + "\n" : CaptureText.result(event.getResult()));
    return event.getResult().getOutcome() == CaptureResult.Outcome.LOST ? 1 : 0;
  }
}
