package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.HostMachine.quoted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.model.Thorough;
import io.heddle.v1.Identity;
import io.heddle.v1.Origin;
import io.heddle.v1.api.InviteRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Interrupts each command of heddle-join at each of its steps. An undisturbed run finds the steps:
 * all calls of programs that change the disk or talk to another process. After a fault, the machine
 * must have a working identity, and a repetition must leave it as the undisturbed run did.
 */
@Thorough
@Timeout(value = 1, unit = TimeUnit.HOURS)
class InterruptedHostTest extends EnrolmentFixture {
  private static final long SEED = Rotation.seed("InterruptedHostTest");
  private static final int THREADS = 4;
  private static final String HOST = "/etc/openvswitch/heddle";
  private static final String CLIENT = "/etc/app";
  private static final String NO_IDENTITY = "the machine has no working identity";
  private static final String NO_END = "the repetition fails";

  enum Fault {
    KILL,
    /** A kill that also loses what was not flushed. */
    POWER_CUT,
    /** From this step until the end of the command. */
    FULL_DISK,
    /** The step takes effect, but its caller sees a failure. */
    LOST_REPLY
  }

  enum Action {
    JOIN,
    JOIN_AS_CLIENT,
    JOIN_WITH_A_NEW_KEY,
    RENEW,
    /** With a new CA, which also goes to strongSwan. */
    RENEW_WITH_A_NEW_CA,
    UPDATE,
    LEAVE
  }

  /** The results of an undisturbed run. */
  private record Reference(List<Case> cases, String description) {}

  private record Case(Fault fault, String step) {}

  /** A command of sed for the installed script, before the renewal with a new CA. */
  private String edit = "";

  private Path programs;
  private final AtomicInteger machines = new AtomicInteger();

  @BeforeEach
  void interceptAllPrograms() throws IOException {
    programs = Files.createDirectory(top.resolve("programs"));
    for (var directory : List.of("/usr/bin", "/usr/sbin")) {
      try (var all = Files.newDirectoryStream(Path.of(directory))) {
        for (var program : all) {
          var link = programs.resolve(program.getFileName());
          if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(link, Path.of("/run/test/step"));
          }
        }
      }
    }
  }

  static List<Action> actions() {
    return sample(List.of(Action.values()), 2);
  }

  private static <T> List<T> sample(List<T> all, int size) {
    var shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled, new Random(SEED));
    return Depth.isComplete() ? all : shuffled.subList(0, size);
  }

  @ParameterizedTest
  @MethodSource("actions")
  void survivesEachFaultAtEachStep(Action action) throws Exception {
    if (action == Action.RENEW_WITH_A_NEW_CA) {
      beginReplacement();
    }
    var reference = undisturbed(action);
    var cases = reference.cases();
    var runs = new ArrayList<Callable<Optional<String>>>();
    for (var one : sample(cases, 4)) {
      runs.add(() -> failure(action, one, reference).map(why -> one + ": " + why));
    }
    var failures = new ArrayList<String>();
    var threads = Executors.newFixedThreadPool(THREADS);
    try {
      for (var run : threads.invokeAll(runs)) {
        run.get().ifPresent(failures::add);
      }
    } finally {
      threads.shutdownNow();
    }
    System.out.printf(
        "%s: %d of %d cases, %d fail%n", action, runs.size(), cases.size(), failures.size());
    assertEquals("", String.join("\n", failures), "-Dheddle.random.seed=" + SEED);
  }

  /** With one repair undone in today's script, the same search must find the lock-out. */
  @Test
  @Tag("long")
  void findsAnUncheckedCopyOfTheCa() throws Exception {
    edit = "s/cat >\"\\.$1\\.new\"/{ & || [ $1 = ca.pem ]; }/";
    beginReplacement();
    var reference = undisturbed(Action.RENEW_WITH_A_NEW_CA);
    var cases = reference.cases().stream().filter(one -> one.fault() == Fault.FULL_DISK).toList();
    finds(Action.RENEW_WITH_A_NEW_CA, cases, reference, NO_IDENTITY);
  }

  private void finds(Action action, List<Case> cases, Reference reference, String symptom)
      throws Exception {
    for (var one : cases) {
      var failure = failure(action, one, reference).filter(why -> why.startsWith(symptom));
      if (failure.isPresent()) {
        System.out.println(action + ", " + one + ": " + failure.get());
        return;
      }
    }
    throw new AssertionError("no fault in " + cases);
  }

  private void beginReplacement() throws Exception {
    // The first machine never renews, and so holds the replacement in its first step.
    try (var slow = machine()) {
      slow.succeeds(invite("host", "slow", "").getCommand());
    }
    enrolment.replacement().begin(Origin.getDefaultInstance()).join();
    TestServer.eventually(
        "the first step",
        () -> enrolment.replacement().status().join().getMissingList().equals(List.of("slow")));
  }

  private Reference undisturbed(Action action) throws Exception {
    try (var machine = machine()) {
      var name = "machine" + machines.incrementAndGet();
      machine.succeeds("with_fault NONE none " + quoted(prepare(action, machine, name)));
      assertEquals("", machine.succeeds("cat $state/unflushed"), "not flushed");
      var cases =
          machine
              .succeeds("cat $state/found")
              .lines()
              .map(line -> line.split(" ", 2))
              .map(words -> new Case(Fault.valueOf(words[0]), words[1]))
              .toList();
      assertTrue(cases.contains(new Case(Fault.LOST_REPLY, "curl 1")), cases::toString);
      assertEquals(Optional.empty(), unfinished(action, machine, name));
      return new Reference(cases, describe(machine, name));
    }
  }

  private Optional<String> failure(Action action, Case one, Reference reference) throws Exception {
    try (var machine = machine()) {
      var name = "machine" + machines.incrementAndGet();
      var command = prepare(action, machine, name);
      var first =
          machine.run(
              "with_fault %s %s %s".formatted(one.fault(), quoted(one.step()), quoted(command)));
      machine.succeeds("test -e $state/reached");
      var identity =
          switch (action) {
            case RENEW, RENEW_WITH_A_NEW_CA, UPDATE -> "is_accepted $folder";
            // The cluster has ended the old key. The timer's next renewal takes the new one.
            case JOIN_WITH_A_NEW_KEY ->
                "cp -a $folder /run/copy && /run/copy/heddle-join renew && is_accepted /run/copy";
            case JOIN, JOIN_AS_CLIENT, LEAVE -> "true";
          };
      var check = machine.run(identity);
      if (check.status() != 0) {
        return Optional.of(NO_IDENTITY + ": " + check.output() + "\n" + first.output());
      }
      // A command that reports success is not repeated.
      var last = first.status() == 0 ? first : machine.run(command);
      if (last.status() != 0) {
        return Optional.of(NO_END + ": " + last.output());
      }
      var description = describe(machine, name);
      return unfinished(action, machine, name)
          .or(
              () ->
                  description.equals(reference.description())
                      ? Optional.empty()
                      : Optional.of(difference(reference.description(), description)));
    }
  }

  private static String difference(String expected, String actual) {
    return "the machine lacks %s, and has %s"
        .formatted(
            expected.lines().filter(line -> actual.lines().noneMatch(line::equals)).toList(),
            actual.lines().filter(line -> expected.lines().noneMatch(line::equals)).toList());
  }

  private Optional<String> unfinished(Action action, HostMachine machine, String name)
      throws IOException {
    if (action == Action.LEAVE) {
      var row = store.snapshot().rowByName(Identity.class, name).orElseThrow().as(Identity.class);
      return row.getRevoked() ? Optional.empty() : Optional.of("the key is still valid");
    }
    var check = machine.run("is_accepted " + (action == Action.JOIN_AS_CLIENT ? CLIENT : HOST));
    return check.status() == 0 ? Optional.empty() : Optional.of(NO_IDENTITY + ": " + check);
  }

  private static String describe(HostMachine machine, String name) throws IOException {
    return machine.run("describe").output().replace(name, "NAME");
  }

  /** Brings a new machine into the state before the action, and returns the action's command. */
  private String prepare(Action action, HostMachine machine, String name) throws Exception {
    var request = InviteRequest.newBuilder().setType("host").setName("for-" + name).setUses(9);
    var join = enrolment.invite(request.build()).join().getCommand() + " --name " + name;
    switch (action) {
      case JOIN -> {
        return join + " --may-exist";
      }
      case JOIN_AS_CLIENT -> {
        return invite("client", name, "read").getCommand() + " --may-exist --folder " + CLIENT;
      }
      case JOIN_WITH_A_NEW_KEY -> {
        machine.succeeds(join);
        return invite("host", name, "").getCommand() + " --may-exist";
      }
      case UPDATE -> {
        machine.succeeds(
            join + " && sed -i 's/^version=.*/version=0.0.1/' /etc/heddle-host/heddle-join");
        return "/usr/local/sbin/heddle-join update";
      }
      case LEAVE -> {
        machine.succeeds(join + " && with_bridges && with_strongswan && heddle-join ipsec");
        return "/usr/local/sbin/heddle-join leave";
      }
      case RENEW_WITH_A_NEW_CA -> {
        machine.succeeds(join + " && with_strongswan");
        machine.succeeds("cd $folder && openssl x509 -in ca.pem -out old && mv old ca.pem");
        machine.succeeds("heddle-join ipsec && test ! -e /etc/ipsec.d/cacerts/heddle-1.pem");
        machine.succeeds("sed -i " + quoted(edit) + " /etc/heddle-host/heddle-join");
      }
      case RENEW -> machine.succeeds(join);
    }
    return HOST + "/heddle-join renew";
  }

  private HostMachine machine() throws IOException {
    return new HostMachine(Map.of("STEPS", programs.toString(), "SERVER", server()));
  }
}
