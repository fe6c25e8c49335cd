package io.heddle.it.ovn;

import io.heddle.it.lab.Command;
import io.heddle.it.oracle.OracleFiles;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The ovn-northd of OVN 25.03 for a northbound database, without hosts. */
final class Northd implements AutoCloseable {
  private final ReferenceDatabase southbound;
  private final Process process;

  /**
   * @param northbound the port of the database
   */
  Northd(Path folder, int northbound) {
    this.southbound = ReferenceDatabase.southbound(folder);
    this.process =
        Command.start(
            List.of(
                OracleFiles.program("ovn-northd"),
                "--no-chdir",
                "--unixctl=" + folder.resolve("northd.ctl"),
                "--ovnnb-db=tcp:127.0.0.1:" + northbound,
                "--ovnsb-db=tcp:127.0.0.1:" + southbound.port()),
            Map.of(),
            Redirect.to(folder.resolve("northd.log").toFile()));
  }

  /** The port of its southbound database. */
  int southbound() {
    return southbound.port();
  }

  @Override
  public void close() {
    process.destroyForcibly();
    southbound.close();
  }
}
