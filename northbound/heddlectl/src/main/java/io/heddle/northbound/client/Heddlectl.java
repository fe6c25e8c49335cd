package io.heddle.northbound.client;

import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.argument.ArgumentOrder;
import io.heddle.northbound.client.argument.Connector;
import io.heddle.northbound.client.argument.InvalidCommandLine;
import io.heddle.northbound.client.argument.JoinedCluster;
import io.heddle.northbound.client.argument.TlsOptions;
import io.heddle.northbound.client.connection.PageRelay;
import io.heddle.northbound.client.doctor.DoctorCommand;
import io.heddle.northbound.client.doctor.ReportCommand;
import io.heddle.northbound.client.enrolment.AdmitCommand;
import io.heddle.northbound.client.enrolment.AuthorityCommand;
import io.heddle.northbound.client.enrolment.InviteCommand;
import io.heddle.northbound.client.enrolment.RevokeCommand;
import io.heddle.northbound.client.enrolment.WebCommand;
import io.heddle.northbound.client.everyday.DeclareCommand;
import io.heddle.northbound.client.everyday.FloatingCommand;
import io.heddle.northbound.client.everyday.GroupCommand;
import io.heddle.northbound.client.everyday.GuardCommand;
import io.heddle.northbound.client.everyday.NetworkCommand;
import io.heddle.northbound.client.everyday.PortCommand;
import io.heddle.northbound.client.everyday.ResourcesCommand;
import io.heddle.northbound.client.everyday.RuleCommand;
import io.heddle.northbound.client.everyday.ServiceCommand;
import io.heddle.northbound.client.everyday.UplinkCommand;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.FailedException;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.text.UnicodeText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

/** The command line {@code heddlectl}. */
@Command(
    name = "heddlectl",
    description = "Reads and changes the networks of a Heddle controller.",
    mixinStandardHelpOptions = true,
    // Skips the search for commands among the methods, which takes time. There are none.
    addMethodSubcommands = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:done",
      "1:refused: the request is invalid, conflicts with existing rows or exceeds a limit",
      "2:the command line or the file is invalid",
      "3:no answer from the controller",
      "4:there is no such row",
      "5:the time limit was exceeded",
      "6:the controller is not ready",
      "7:the plan would change rows",
      "8:doctor has findings, or a plan without changes has found access that others have added"
    })
public final class Heddlectl implements Connector {
  private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

  /**
   * A strong reference, because java.util.logging drops unreferenced loggers together with their
   * level.
   */
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  static {
    COMMANDS.put("show", ShowCommand.class);
    COMMANDS.put("apply", ApplyCommand.class);
    COMMANDS.put("plan", PlanCommand.class);
    COMMANDS.put("confirm", ConfirmCommand.class);
    COMMANDS.put("delete", DeleteCommand.class);
    COMMANDS.put("network", NetworkCommand.class);
    COMMANDS.put("port", PortCommand.class);
    COMMANDS.put("group", GroupCommand.class);
    COMMANDS.put("rule", RuleCommand.class);
    COMMANDS.put("floating", FloatingCommand.class);
    COMMANDS.put("service", ServiceCommand.class);
    COMMANDS.put("guard", GuardCommand.class);
    COMMANDS.put("declare", DeclareCommand.class);
    COMMANDS.put("resources", ResourcesCommand.class);
    COMMANDS.put("uplink", UplinkCommand.class);
    COMMANDS.put("history", HistoryCommand.class);
    COMMANDS.put("diff", DiffCommand.class);
    COMMANDS.put("rollback", RollbackCommand.class);
    COMMANDS.put("get", GetCommand.class);
    COMMANDS.put("list", ListCommand.class);
    COMMANDS.put("watch", WatchCommand.class);
    COMMANDS.put("wait", WaitCommand.class);
    COMMANDS.put("problems", ProblemsCommand.class);
    COMMANDS.put("doctor", DoctorCommand.class);
    COMMANDS.put("report", ReportCommand.class);
    COMMANDS.put("chassis", ChassisCommand.class);
    COMMANDS.put("admit", AdmitCommand.class);
    COMMANDS.put("drain", DrainCommand.class);
    COMMANDS.put("undrain", DrainCommand.Undo.class);
    COMMANDS.put("bgp", BgpCommand.class);
    COMMANDS.put("top", TopCommand.class);
    COMMANDS.put("trace", TraceCommand.class);
    COMMANDS.put("capture", CaptureCommand.class);
    COMMANDS.put("verify", VerifyCommand.class);
    COMMANDS.put("observe", ObserveCommand.class);
    COMMANDS.put("counters", CountersCommand.class);
    COMMANDS.put("status", StatusCommand.class);
    COMMANDS.put("audit", AuditCommand.class);
    COMMANDS.put("backup", BackupCommand.class);
    COMMANDS.put("restore", RestoreCommand.class);
    COMMANDS.put("migrate", MigrateCommand.class);
    COMMANDS.put("export", ExportCommand.class);
    COMMANDS.put("cluster", ClusterCommand.class);
    COMMANDS.put("invite", InviteCommand.class);
    COMMANDS.put("revoke", RevokeCommand.class);
    COMMANDS.put("authority", AuthorityCommand.class);
    COMMANDS.put("web", WebCommand.class);
    COMMANDS.put("log", LogCommand.class);
    COMMANDS.put("certificates", CertificatesCommand.class);
    COMMANDS.put("token", TokenCommand.class);
    COMMANDS.put("help", CommandLine.HelpCommand.class);
  }

  @Option(
      names = {"-s", "--server"},
      scope = ScopeType.INHERIT,
      paramLabel = "HOST:PORT[,...]",
      defaultValue = "${env:HEDDLE_SERVER}",
      description =
          "address of the controller's API, or of each member's (default: $HEDDLE_SERVER, the cluster that this machine has joined, or "
              + HeddleClient.DEFAULT_SERVER
              + ")")
  private String server;

  @Option(
      names = "--token-file",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      defaultValue = "${env:HEDDLE_TOKEN_FILE:-}",
      description = "send the token in this file (default: $HEDDLE_TOKEN_FILE)")
  private String tokenFile;

  @Mixin private TlsOptions tls = new TlsOptions();

  Heddlectl() {}

  @Override
  public String server() {
    if (server == null) {
      server = JoinedCluster.find().map(JoinedCluster::servers).orElse(HeddleClient.DEFAULT_SERVER);
    }
    return server;
  }

  @Override
  public HeddleClient connect(CommandLine command, String servers) {
    try {
      return tls.connect(servers, token(command), command);
    } catch (IllegalArgumentException e) {
      var option = servers.isBlank() ? "--server" : "--server " + servers;
      throw new ParameterException(command, option + ": " + e.getMessage(), e);
    }
  }

  // The command's script sets jdk.console, so that this also holds from Java 22 on.
  @SuppressWarnings("SystemConsoleNull")
  @Override
  public boolean isTerminal() {
    return System.console() != null;
  }

  /** Unlike {@link System#out}, this stream reports that its reader has ended. */
  @Override
  public OutputStream bytes(CommandLine command) {
    return new FileOutputStream(FileDescriptor.out);
  }

  @Override
  public PageRelay.Login login(CommandLine command) {
    return tls.login(server(), token(command), command);
  }

  private Optional<String> token(CommandLine command) {
    if (tokenFile.isEmpty()) {
      return Optional.empty();
    }
    String token;
    try {
      token = UnicodeText.read(Path.of(tokenFile)).strip();
    } catch (IOException e) {
      throw new ParameterException(
          command, "--token-file " + UnusableFile.unreadable(Path.of(tokenFile), e), e);
    }
    if (!token.matches("[!-~]+")) {
      throw new ParameterException(command, "--token-file " + tokenFile + " contains no token");
    }
    return Optional.of(token);
  }

  public static void main(String... arguments) {
    // The command prints failures itself, in one line.
    GRPC.setLevel(Level.OFF);
    var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    System.exit(run(out, err, arguments));
  }

  /** Runs one command line and returns its exit code. */
  public static int run(PrintWriter out, PrintWriter err, String... arguments) {
    var line = new CommandLine(new Heddlectl());
    commands(List.of(arguments)).forEach(line::addSubcommand);
    var ordered = ArgumentOrder.commandFirst(List.of(arguments), COMMANDS.keySet());
    return execute(line, ordered, out, err);
  }

  /** Returns the classes of all commands by their names, in the order of the help. */
  public static Map<String, Class<?>> commands() {
    return Collections.unmodifiableMap(COMMANDS);
  }

  /**
   * Runs some of these commands, and returns the exit code.
   *
   * @param line a {@link Connector} with the commands as its subcommands
   */
  public static int execute(
      CommandLine line, List<String> arguments, PrintWriter out, PrintWriter err) {
    var version = "heddlectl " + versionNumber();
    line.getCommandSpec().version(version);
    for (var command : line.getSubcommands().values()) {
      command.getCommandSpec().version(version);
      command.getSubcommands().values().forEach(step -> step.getCommandSpec().version(version));
    }
    int status =
        line.setOut(out)
            .setErr(err)
            .setCaseInsensitiveEnumValuesAllowed(true)
            // Otherwise, "@blue" would be replaced by the words in a file called "blue".
            .setExpandAtFiles(false)
            .setParameterExceptionHandler(new InvalidCommandLine(COMMANDS.keySet()))
            .setExecutionExceptionHandler((e, command, parsed) -> failed(e, line))
            .execute(arguments.toArray(String[]::new));
    // PrintWriters flush only after whole lines that println wrote.
    out.flush();
    err.flush();
    return status;
  }

  /**
   * The commands that the arguments may refer to, or all commands for help and for errors. Reading
   * the options of all commands would take a third of the time of a short run.
   */
  private static List<Class<?>> commands(List<String> arguments) {
    var named = COMMANDS.keySet().stream().filter(arguments::contains).toList();
    boolean all =
        named.isEmpty() || Stream.of("help", "-h", "--help").anyMatch(arguments::contains);
    return (all ? COMMANDS.keySet() : named).stream().<Class<?>>map(COMMANDS::get).toList();
  }

  /** From the jar's manifest. It has no "-dev", like the number that the other commands print. */
  private static String versionNumber() {
    var version = Heddlectl.class.getPackage().getImplementationVersion();
    return version == null ? "unpackaged" : version.replace("-dev", "");
  }

  private static int failed(Exception failure, CommandLine line) throws Exception {
    if (failure instanceof FailedException failed) {
      print(failed.lines(), line);
      return failed.exitCode();
    }
    if (failure instanceof CommandFailure failed) {
      print(failed.lines(), line);
      return failed.isRefused() ? ErrorMessages.REFUSED : ErrorMessages.USAGE;
    }
    if (failure instanceof StatusRuntimeException refused) {
      print(ErrorMessages.lines(refused, List.of(), Connector.of(line).serverName()), line);
      return ErrorMessages.exitCode(refused);
    }
    throw failure;
  }

  private static void print(List<String> lines, CommandLine root) {
    lines.forEach(line -> root.getErr().println(root.getCommandName() + ": " + RowText.safe(line)));
  }
}
