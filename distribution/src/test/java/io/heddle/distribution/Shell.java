package io.heddle.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A user's bash on one machine. It keeps variables and functions from one command to the next. */
final class Shell implements AutoCloseable {
  /** Starting the service on a busy machine takes minutes. */
  private static final Duration PATIENCE = Instance.PATIENCE.multipliedBy(5);

  private static final Pattern END = Pattern.compile("\nend of commands, status (\\d+)\n");

  private final Process process;
  private final Path transcript;
  private int read;

  /**
   * @param bash starts a bash that reads its standard input
   * @param transcript a new file for all output
   */
  Shell(ProcessBuilder bash, Path transcript) throws IOException {
    this.process = bash.redirectErrorStream(true).redirectOutput(transcript.toFile()).start();
    this.transcript = transcript;
    type("set -o errtrace -o pipefail; trap 'failure=$?' ERR\n");
  }

  /** Runs commands. The status is that of the last one that failed, or 0. */
  Instance.Answer run(String commands) throws IOException, InterruptedException {
    type("failure=0\n{\n" + commands + "\n} </dev/null\n");
    type("printf '\\nend of commands, status %s\\n' $failure\n");
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      var output = new String(Files.readAllBytes(transcript), UTF_8).substring(read);
      var end = END.matcher(output);
      if (end.find()) {
        read += end.end();
        return new Instance.Answer(
            Integer.parseInt(end.group(1)), output.substring(0, end.start()));
      }
      if (process.waitFor(20, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
        throw new AssertionError("does not finish:\n" + commands + "\n" + output);
      }
    }
  }

  /** Runs commands that must all succeed, and returns their output. */
  String succeed(String commands) throws IOException, InterruptedException {
    var answer = run(commands);
    if (answer.status() != 0) {
      throw new AssertionError(
          "exit status " + answer.status() + " in:\n" + commands + "\n" + answer.output());
    }
    return answer.output();
  }

  private void type(String text) throws IOException {
    process.getOutputStream().write(text.getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  /** Ends the input, so that the shell exits and its machine cleans up. */
  @Override
  public void close() throws IOException, InterruptedException {
    process.getOutputStream().close();
    if (!process.waitFor(Instance.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
