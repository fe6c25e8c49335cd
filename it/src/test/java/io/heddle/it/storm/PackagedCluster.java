package io.heddle.it.storm;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.heddle.it.lab.Command;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Machine;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.ClusterGrpc;
import io.heddle.v1.api.GetActivityRequest;
import io.heddle.v1.api.GetMembersRequest;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.GetStatusRequest;
import io.heddle.v1.api.LostConnections;
import io.heddle.v1.api.MemberStatus;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.NorthboundGrpc.NorthboundBlockingStub;
import io.heddle.v1.api.SystemStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Three members of the packaged distribution, with TLS on all endpoints and with roles. Uses the
 * script {@code it/lab/members}.
 */
public final class PackagedCluster implements AutoCloseable {
  public static final List<String> NAMES = List.of("m1", "m2", "m3");

  private static final int GRPC_PORT = 50051;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long ANSWER_SECONDS = 10;
  private static final Set<Code> LOST = Set.of(Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED);

  private final Lab lab;
  private final Path folder;
  private final Map<String, String> environment;
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<String, Process> processes = new ConcurrentHashMap<>();
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

  /**
   * Creates the members' machines and the certificates, and starts nothing.
   *
   * @param folder for the logs and certificates
   * @param hosts the names of the hosts that need a certificate
   */
  public PackagedCluster(Lab lab, Path folder, Path distribution, List<String> hosts) {
    this.lab = lab;
    this.folder = folder;
    this.environment = new HashMap<>(lab.environment());
    environment.put("MEMBERS_FOLDER", folder.toString());
    call(
        Stream.concat(Stream.of("create", distribution.toString()), hosts.stream())
            .toArray(String[]::new));
    NAMES.forEach(name -> addresses.put(name, machine(name).address()));
  }

  public Machine machine(String member) {
    return new Machine(lab, member);
  }

  public String address(String member) {
    return addresses.get(member);
  }

  /** The options of {@link Lab#host} for a host that joins by the first member. */
  public String[] hostOptions(String host) {
    return new String[] {
      "--ssl", call("keys", host).strip(), "--manager", "ssl:" + address("m1") + ":6640"
    };
  }

  /** Starts the member's process, without waiting for it. */
  public void launch(String member) {
    processes.put(member, Command.start(line("run", member), environment, Redirect.INHERIT));
  }

  /** Whether the process has ended without {@link #end}. */
  public boolean hasExited(String member) {
    return processes.containsKey(member) && !processes.get(member).isAlive();
  }

  /** Sends a signal such as "STOP". */
  public void signal(String member, String signal) {
    Command.runToAnyEnd(
        List.of("kill", "-" + signal, "" + processes.get(member).pid()), Map.of(), PATIENCE);
  }

  /** Ends the process by a signal such as "KILL", and waits for that. */
  public void end(String member, String signal) {
    signal(member, signal);
    processes.get(member).onExit().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    processes.remove(member);
  }

  /** The member runs this distribution from its next start on. */
  public void install(String member, Path distribution) {
    call("install", member, distribution.toString());
  }

  /** Sets the member's wall clock. The first call must precede the member's start. */
  public void clock(String member, Duration offset) {
    call("clock", member, "" + offset.toSeconds());
  }

  /** Runs the distribution's heddlectl as an administrator, and returns all its output. */
  public String heddlectl(String... words) {
    return Command.runToAnyEnd(line("ctl", words), environment, PATIENCE).output();
  }

  /** Runs ovn-nbctl with the role {@code write}, at any member. */
  public Command.Result nbctl(String... words) {
    return Command.runToAnyEnd(line("nbctl", words), environment, PATIENCE);
  }

  /**
   * A new channel to a member.
   *
   * @param client "operator", "writer" or "reader"
   */
  public ManagedChannel connect(String member, String client) {
    var pki = folder.resolve("pki");
    try {
      var credentials =
          TlsChannelCredentials.newBuilder()
              .keyManager(
                  pki.resolve(client + ".pem").toFile(), pki.resolve(client + "-key.pem").toFile())
              .trustManager(pki.resolve("ca.pem").toFile())
              .build();
      return Grpc.newChannelBuilderForAddress(address(member), GRPC_PORT, credentials)
          .overrideAuthority("heddle")
          .intercept(new LostConnections())
          .build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Calls the member's API as an administrator.
   *
   * @throws StatusRuntimeException if the call fails
   */
  public <T> T ask(String member, Function<NorthboundBlockingStub, T> call) {
    return onChannel(
        member,
        channel ->
            call.apply(
                NorthboundGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)));
  }

  /** Commits at the first member. The first check of guards takes long on a busy machine. */
  public void commit(Transaction transaction) {
    ask(
        "m1",
        api -> api.withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS).commit(transaction));
  }

  /** Like {@link #ask}, but empty if the call fails. */
  public <T> Optional<T> tryAsk(String member, Function<NorthboundBlockingStub, T> call) {
    try {
      return Optional.of(ask(member, call));
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  public Optional<SystemStatus> status(String member) {
    return tryAsk(member, api -> api.getStatus(GetStatusRequest.getDefaultInstance()));
  }

  /** The leader according to the answering member with the highest term. */
  public Optional<String> leader() {
    return NAMES.stream()
        .flatMap(name -> members(name).stream())
        .max(Comparator.comparingLong(GetMembersResponse::getTerm))
        .flatMap(seen -> seen.getMembersList().stream().filter(MemberStatus::getLeads).findFirst())
        .map(MemberStatus::getName);
  }

  /** The member that controls the host. */
  public Optional<String> owner(String host) {
    return tryAsk("m1", api -> api.getActivity(GetActivityRequest.getDefaultInstance())).stream()
        .flatMap(activity -> activity.getMembersList().stream())
        .filter(member -> member.getHostsList().stream().anyMatch(h -> h.getName().equals(host)))
        .map(member -> member.getMember())
        .findFirst();
  }

  /** The member's view of the cluster; empty if it does not answer. */
  public Optional<GetMembersResponse> members(String member) {
    try {
      return Optional.of(
          onChannel(
              member,
              channel ->
                  ClusterGrpc.newBlockingStub(channel)
                      .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                      .getMembers(GetMembersRequest.getDefaultInstance())));
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    processes.values().forEach(Process::destroyForcibly);
  }

  /** A failed channel is replaced, because the library would back off for longer and longer. */
  private <T> T onChannel(String member, Function<ManagedChannel, T> call) {
    var channel = channels.computeIfAbsent(member, name -> connect(name, "operator"));
    try {
      return call.apply(channel);
    } catch (StatusRuntimeException e) {
      if (LOST.contains(e.getStatus().getCode())) {
        channels.remove(member, channel);
        channel.shutdown();
      }
      throw e;
    }
  }

  private String call(String... words) {
    var line = new ArrayList<>(List.of(lab.program("members")));
    line.addAll(List.of(words));
    return Command.run(line, environment, PATIENCE);
  }

  private List<String> line(String command, String... words) {
    return Stream.concat(Stream.of(lab.program("members"), command), Stream.of(words)).toList();
  }
}
