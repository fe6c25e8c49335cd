package io.heddle.northbound.client.doctor;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.client.argument.Connector;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.ListCommitsRequest;
import io.heddle.v1.api.ListProblemsResponse;
import io.heddle.v1.api.ReadLogRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine;

/** Writes the files of a bug report. A part that cannot be read is noted, and the others follow. */
final class ReportArchive {
  /** Maximum number of lines of each member's log. */
  private static final int LOG_LINES = 1000;

  /** Maximum size of the end of a local log file. */
  private static final int LOG_BYTES = 16 << 20;

  private final ZipOutputStream zip;
  private final CommandLine line;
  private final Connector connector;
  private final List<String> missing;
  private final Redaction redaction = new Redaction();

  /**
   * @param missing gets one sentence for each part that the archive lacks
   */
  ReportArchive(OutputStream out, CommandLine line, List<String> missing) {
    this.zip = new ZipOutputStream(out);
    this.line = line;
    this.connector = Connector.of(line);
    this.missing = missing;
  }

  void write(boolean withRows, List<Path> logs) throws IOException {
    try (var client = connector.connect(line)) {
      var cluster = ask("all that the members know", connector.server(), client.cluster()::members);
      if (cluster.isPresent()) {
        addRows(client, withRows);
        add("members.json", cluster::get);
        addState(client);
        addLogs(cluster.get());
      } else if (logs.isEmpty()) {
        missing.add("the log: name log/heddle.log of the data folder with --log");
      }
    }
    for (int i = 0; i < logs.size(); i++) {
      addLog("logs/file-" + (i + 1) + ".log", logs.get(i));
    }
    var about =
        new ArrayList<>(
            List.of(line.getCommandSpec().root().version()[0], "written at " + Instant.now()));
    missing.forEach(part -> about.add("lacks " + part));
    addText("about.txt", String.join("\n", about) + "\n");
    zip.finish();
  }

  /** Rows that are left out are read too, so that their secrets are found in the logs. */
  private void addRows(HeddleClient client, boolean withRows) throws IOException {
    var counts = new StringBuilder();
    for (var kind : Schema.rows().kinds()) {
      var rows =
          ask(
              "the rows from " + kind + " on",
              connector.server(),
              () -> client.northbound().listStale(kind.name()));
      if (rows.isEmpty()) {
        break;
      }
      var shown = rows.get().stream().map(redaction::row).toList();
      counts.append(kind).append(' ').append(shown.size()).append('\n');
      if (withRows && !shown.isEmpty()) {
        zip.putNextEntry(new ZipEntry("rows/" + kind + ".jsonl"));
        for (var row : shown) {
          print(RowText.json(row) + "\n");
        }
      }
    }
    addText("row-counts.txt", counts.toString());
  }

  private void addState(HeddleClient client) throws IOException {
    add("status.json", client.northbound()::status);
    add("activity.json", client.northbound()::activity);
    add(
        "problems.json",
        () ->
            ListProblemsResponse.newBuilder()
                .addAllProblems(client.northbound().problems())
                .build());
    add(
        "audit.json",
        () -> client.audit().commits(ListCommitsRequest.newBuilder().setStaleOk(true).build()));
    var evidence = ask("doctor.txt", connector.server(), () -> Inquiry.of(client, line));
    if (evidence.isPresent()) {
      addText("doctor.txt", Diagnosis.of(evidence.get(), List.of()).text());
    }
  }

  private void addLogs(GetMembersResponse cluster) throws IOException {
    var request = ReadLogRequest.newBuilder().setPageSize(LOG_LINES).build();
    var read = new HashSet<String>();
    var servers =
        Stream.of(connector.server().split(",")).filter(server -> !server.isBlank()).toList();
    for (var server : servers) {
      try (var client = connector.connect(line, server)) {
        var log = ask("the log of " + server, server, () -> client.cluster().readLog(request));
        if (log.isPresent() && read.add(log.get().getMember())) {
          var name = log.get().getMember().replaceAll("[^\\w.-]", "_");
          addText(
              "logs/member-" + name + ".log", String.join("\n", log.get().getLinesList()) + "\n");
        }
      }
    }
    if (servers.size() < cluster.getMembersCount()) {
      missing.add("the logs of other members: list all members in --server");
    }
  }

  private void addLog(String name, Path file) throws IOException {
    String text;
    try (var in = Files.newInputStream(file)) {
      long skipped = Math.max(0, Files.size(file) - LOG_BYTES);
      in.skipNBytes(skipped);
      var end = new String(in.readNBytes(LOG_BYTES), StandardCharsets.UTF_8);
      // A part of a secret in a cut line would not be recognised.
      text = skipped == 0 ? end : end.substring(end.indexOf('\n') + 1);
    } catch (IOException e) {
      missing.add("a log: " + UnusableFile.unreadable(file, e));
      return;
    }
    addText(name, text);
  }

  private void add(String name, Supplier<Message> call) throws IOException {
    var answer = ask(name, connector.server(), call);
    if (answer.isPresent()) {
      zip.putNextEntry(new ZipEntry(name));
      print(RowText.json(redaction.message(answer.get())) + "\n");
    }
  }

  private void addText(String name, String text) throws IOException {
    zip.putNextEntry(new ZipEntry(name));
    print(redaction.text(text));
  }

  private void print(String text) throws IOException {
    zip.write(text.getBytes(StandardCharsets.UTF_8));
  }

  private <T> Optional<T> ask(String part, String server, Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (StatusRuntimeException e) {
      missing.add(part + ": " + String.join("; ", ErrorMessages.lines(e, List.of(), server)));
      return Optional.empty();
    }
  }
}
