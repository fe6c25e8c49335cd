package io.heddle.it;

import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.ControllerNamespace;
import io.heddle.tls.TlsFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A controller in a process of its own, which can be killed and restarted with the same data. */
public final class ControllerProcess implements AutoCloseable {
  private final Path folder;
  private final Ports ports;
  private final List<String> prefix;
  private final List<String> more;
  private final List<String> java;
  private JavaProcess process;
  private int starts;

  private ControllerProcess(
      Path folder, Ports ports, List<String> prefix, List<String> more, List<String> java) {
    this.folder = folder;
    this.ports = ports;
    this.prefix = List.copyOf(prefix);
    this.more = List.copyOf(more);
    this.java = List.copyOf(java);
  }

  /** A controller that is not started yet. */
  public static ControllerProcess in(Path folder) {
    return new ControllerProcess(folder, Ports.free(), List.of(), List.of(), List.of());
  }

  /**
   * A controller with TLS on all listeners.
   *
   * @param access the file that grants roles
   */
  public static ControllerProcess in(Path folder, TlsFiles files, Path access) {
    return new ControllerProcess(folder, Ports.free(), List.of(), tls(files, access), List.of());
  }

  private static List<String> tls(TlsFiles files, Path access) {
    return Stream.of(
            "tls",
            files.certificate().file(),
            files.key().file(),
            files.authorities().file(),
            "access",
            access)
        .map(Object::toString)
        .toList();
  }

  /**
   * One of several members, not started yet.
   *
   * @param member arguments for {@link LabMember.Member#of}
   */
  public static ControllerProcess member(Path folder, Ports ports, List<String> member) {
    return new ControllerProcess(folder, ports, List.of(), words(member), List.of());
  }

  /** The same controller with these Java options. */
  public ControllerProcess with(String... options) {
    return new ControllerProcess(folder, ports, prefix, more, List.of(options));
  }

  /**
   * A member in a network namespace of its own, with TLS on all listeners.
   *
   * @param access the file that grants roles
   * @param member arguments for {@link LabMember.Member#of}
   */
  static ControllerProcess member(
      Path folder,
      Ports ports,
      ControllerNamespace seat,
      TlsFiles files,
      Path access,
      List<String> member) {
    return new ControllerProcess(
        folder,
        ports,
        seat.prefix(),
        Stream.concat(tls(files, access).stream(), words(member).stream()).toList(),
        List.of());
  }

  private static List<String> words(List<String> member) {
    return Stream.concat(Stream.of("member"), member.stream()).toList();
  }

  /**
   * The same controller run by another program.
   *
   * @param words the program and its arguments, which precede those of the controller; it must not
   *     fork
   */
  public ControllerProcess under(List<String> words) {
    return new ControllerProcess(folder, ports, words, more, java);
  }

  /** The same controller with a file that grants roles. */
  public ControllerProcess grants(Path access) {
    var words = Stream.concat(Stream.of("access", access.toString()), more.stream()).toList();
    return new ControllerProcess(folder, ports, prefix, words, java);
  }

  public Ports ports() {
    return ports;
  }

  public void start() {
    launch();
    awaitReady();
  }

  /** Starts the process without waiting for it, because members wait for each other. */
  public void launch() {
    var arguments =
        new ArrayList<>(
            List.of(
                folder.resolve("data").toString(),
                "" + ports.openflow(),
                "" + ports.ovsdb(),
                "" + ports.grpc(),
                "" + ports.northbound(),
                "" + ports.southbound()));
    arguments.addAll(more);
    var log = folder.resolve("controller-" + starts++ + ".log");
    process = JavaProcess.start(log, prefix, java, LabMember.class, arguments);
  }

  /** Waits until the controller is ready. */
  public void awaitReady() {
    process.awaitReady();
  }

  /** The output since the last start. */
  public String output() {
    return process.output();
  }

  /** Waits until the process ends by itself. */
  void awaitEnd() {
    process.awaitEnd();
  }

  /** Stops the process with SIGTERM and waits for its end. */
  public void stop() {
    process.stop();
  }

  /** Kills the process with SIGKILL. */
  public void kill() {
    process.kill();
  }

  /** Suspends the process, as on a machine that hangs. */
  public void freeze() {
    process.signal("STOP");
  }

  /** Resumes the process. */
  public void thaw() {
    process.signal("CONT");
  }

  public long pid() {
    return process.pid();
  }

  public boolean runs() {
    return process != null && process.runs();
  }

  @Override
  public void close() {
    if (process != null) {
      kill();
    }
  }
}
