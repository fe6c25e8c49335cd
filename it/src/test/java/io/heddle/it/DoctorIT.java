package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FreePort;
import io.heddle.model.schema.FormatVersion;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.BearerToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands doctor and report, with a real cluster that loses one member after the other. */
@Timeout(180)
class DoctorIT {
  @TempDir Path folder;
  private final List<LabMember> members = new ArrayList<>();
  private final LabMember.Ports ports = LabMember.Ports.free();
  private final Commands heddlectl = new Commands(ports.grpc());

  @BeforeEach
  void start() throws Exception {
    var names = List.of("m1", "m2", "m3");
    var list = names.stream().map(name -> name + "=" + FreePort.next()).toList();
    var starts = new ArrayList<Callable<LabMember>>();
    for (var name : names) {
      var member =
          LabMember.Member.of(Stream.concat(Stream.of(name, "127.0.0.1"), list.stream()).toList());
      var own = starts.isEmpty() ? ports : LabMember.Ports.free();
      starts.add(
          () ->
              new LabMember(
                  folder.resolve(name),
                  own,
                  Optional.empty(),
                  AccessControl.withoutFile(),
                  Optional.of(member)));
    }
    var threads = Executors.newCachedThreadPool();
    for (var started : threads.invokeAll(starts)) {
      members.add(started.get());
    }
    threads.shutdown();
  }

  @AfterEach
  void stop() throws Exception {
    while (!members.isEmpty()) {
      members.remove(0).close();
    }
  }

  @Test
  void bothWorkWhileTheClusterFails() throws Exception {
    Northbound.await(
        "all members",
        Duration.ofSeconds(60),
        () ->
            FormatVersion.of(members.get(0).store().snapshot()) == FormatVersion.VERSION
                && heddlectl.run(8, "doctor").contains("ok    majority  3 of 3 members answer"));
    heddlectl.prints(8, "doctor", "FAIL  backups   cluster: ", "remedy: set backup.interval");
    // Other tests share the heap and the disk.
    heddlectl.prints(
        0, "doctor --json --skip backups,heap,disk", "\"findings\":[]", "\"unexamined\":[]");
    var rows =
        """
        - {kind: BgpPeer, name: spine, address: 127.0.0.1, enabled: false, local_as: 65000, password: s3cr3t-bgp}
        - {kind: LogicalSwitch, name: blue, external_ids: {api-token: s3cr3t-key, tenant: shop,
           note: '{"password": "s3cr3t-json"}', source: "https://me:s3cr3t-url@example.org/"}}
        """;
    heddlectl.run(0, "apply " + Files.writeString(folder.resolve("rows.yaml"), rows));

    members.remove(2).close();
    members.remove(1).close();
    heddlectl.prints(
        8, "doctor", "only 1 of 3 members answer", "FAIL  majority  m2: ", "Not examined: m2, m3.");
    var token = BearerToken.generate("ci").text();
    var log =
        Files.writeString(
            folder.resolve("log"),
            "peer s3cr3t-bgp\n"
                + token
                + "\n-----BEGIN EC PRIVATE KEY-----\ns3cr3t\n-----END EC PRIVATE KEY-----\nlast words\n");
    var files = report("--log " + log);
    assertFalse(
        files.toString().contains("s3cr3t") || files.toString().contains(token), files::toString);
    assertTrue(files.get("rows/LogicalSwitch.jsonl").contains("\"tenant\":\"shop\""));
    assertTrue(files.get("rows/BgpPeer.jsonl").contains("\"password\":\"(hidden)\""));
    assertTrue(files.get("doctor.txt").contains("no majority"));
    assertEquals(
        "[about.txt, activity.json, audit.json, doctor.txt, members.json, problems.json, row-counts.txt, status.json]",
        report("--no-rows").keySet().toString());

    members.remove(0).close();
    heddlectl.prints(3, "doctor", "no answer from");
    var rest = report("--log " + log);
    assertTrue(rest.get("about.txt").contains("no answer from"));
    assertTrue(rest.get("logs/file-1.log").endsWith("last words\n"));
  }

  private Map<String, String> report(String options) throws IOException {
    var file = folder.resolve("report.zip");
    heddlectl.run(0, "report " + file + " " + options);
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    var files = new TreeMap<String, String>();
    try (var zip = new ZipFile(file.toFile())) {
      for (var entry : zip.stream().toList()) {
        files.put(
            entry.getName(),
            new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return files;
  }
}
