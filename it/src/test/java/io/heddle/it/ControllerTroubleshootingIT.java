package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.Lab;
import io.heddle.model.FreePort;
import io.heddle.tls.Pki;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Controllers in situations of docs/troubleshooting.md, whose cause the page's command reports. */
@Timeout(300)
@Tag("long")
class ControllerTroubleshootingIT {
  /** Has room for the log files, but not for many. */
  private static final String DISK = "160m";

  private static final int BLOCK = 4096;

  @TempDir Path folder;

  @Test
  void lostMembers() throws Exception {
    var names = List.of("m1", "m2", "m3");
    var list = names.stream().map(name -> name + "=" + FreePort.next()).toList();
    var members = new ArrayList<ControllerProcess>();
    try {
      for (var name : names) {
        var own = Files.createDirectory(folder.resolve(name));
        var arguments = Stream.concat(Stream.of(name, "127.0.0.1"), list.stream()).toList();
        members.add(ControllerProcess.member(own, Ports.free(), arguments));
      }
      members.forEach(ControllerProcess::launch);
      members.forEach(ControllerProcess::awaitReady);
      var operator = new Operator("--server", "127.0.0.1:" + members.get(0).ports().grpc());
      members.get(2).kill();
      operator.awaitReport("A member of the cluster is missing");
      members.get(1).kill();
      operator.awaitReport("Commits fail, and reads are refused");
    } finally {
      members.forEach(ControllerProcess::close);
    }
  }

  @Test
  void fullDiskAndOldCertificate() throws Exception {
    var pki = new Pki(folder, "ca").issue("heddle", "heddle", 1).issue("operator");
    var access = Files.writeString(folder.resolve("access"), "write certificate operator\n");
    try (var lab = Lab.up();
        var controller = ControllerProcess.in(folder, pki.files("heddle"), access)) {
      var disk = lab.machine("m1", DISK).disk();
      Files.createSymbolicLink(folder.resolve("data"), disk);
      controller.start();
      var operator =
          new Operator(
              "--server=127.0.0.1:" + controller.ports().grpc(),
              "--server-name=heddle",
              "--ca=" + pki.authority(),
              "--certificate=" + pki.certificate("operator"),
              "--key=" + pki.key("operator"));
      operator.awaitReport("Hosts and clients lose their connections");
      fill(disk.resolve("filler"));
      try (var api = new Northbound(controller.ports().grpc(), pki.files("operator"), "heddle")) {
        var rows =
            IntStream.range(0, 500)
                .mapToObj(i -> "- {kind: LogicalSwitch, name: s" + i + "}\n")
                .collect(Collectors.joining());
        assertThrows(StatusRuntimeException.class, () -> api.commit(rows));
      }
      operator.awaitReport("Commits fail, but reads work");
      Files.delete(disk.resolve("filler"));
      operator.awaitEnd("Commits fail, but reads work");
    }
  }

  private static void fill(Path file) {
    var block = new byte[BLOCK];
    try (var filler = Files.newOutputStream(file)) {
      while (true) {
        filler.write(block);
      }
    } catch (IOException full) {
      // The disk is full, as intended.
    }
  }
}
