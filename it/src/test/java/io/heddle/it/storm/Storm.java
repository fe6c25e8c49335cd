package io.heddle.it.storm;

import io.heddle.it.lab.Lab;
import io.heddle.it.storm.Story.Excuse;
import io.heddle.v1.ConnectionQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the packaged distribution as a cluster with hosts, traffic and writers, while faults come
 * and go or the members are upgraded. The script {@code it/storm/storm} starts it with only the jar
 * of heddlectl, so it uses neither JUnit nor classes of the controller.
 */
public final class Storm {
  /** The promised time from the end of a fault until all hosts are in sync. */
  private static final Duration RECOVERY = Duration.ofMinutes(1);

  /**
   * Long, because several members start at once and share the processors, on a machine that may be
   * busy.
   */
  private static final Duration START = Duration.ofMinutes(5);

  private static final int SPREAD_MILLIS = 8_000;

  /** Long enough that a member regains its hosts between some faults. */
  private static final int LONGEST_CALM_MILLIS = 12_000;

  /** A member that has returned regains all its hosts in this time. */
  private static final Duration REGAINED = Duration.ofSeconds(15);

  /** The time after which the traffic counts a ping as lost. */
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(2);

  private interface Plot {
    void play(Storm storm) throws InterruptedException;
  }

  private final Story story;
  private final PackagedCluster cluster;
  private final Site site;
  private final Health health;
  private final Traffic traffic;
  private final Writers writers;

  private Storm(Story story, Health health, Traffic traffic, Writers writers) {
    this.story = story;
    this.cluster = health.cluster();
    this.site = health.site();
    this.health = health;
    this.traffic = traffic;
    this.writers = writers;
  }

  /**
   * @param arguments {@code FOLDER DISTRIBUTION SEED}, and then {@code faults SECONDS KINDS} or
   *     {@code upgrade OLD_DISTRIBUTION}
   */
  public static void main(String[] arguments) throws Exception {
    var folder = Path.of(arguments[0]);
    var distribution = Path.of(arguments[1]);
    long seed = Long.parseLong(arguments[2]);
    boolean passed;
    if (arguments[3].equals("upgrade")) {
      passed = run(folder, Path.of(arguments[4]), seed, storm -> storm.upgrade(distribution));
    } else {
      var length = Duration.ofSeconds(Long.parseLong(arguments[4]));
      var kinds = Fault.Kind.parse(arguments[5]);
      passed = run(folder, distribution, seed, storm -> storm.suffer(seed, length, kinds));
    }
    System.exit(passed ? 0 : 1);
  }

  private static boolean run(Path folder, Path distribution, long seed, Plot plot)
      throws Exception {
    var story = new Story();
    var lab = Lab.up();
    Runtime.getRuntime().addShutdownHook(new Thread(lab::close));
    try (var cluster = new PackagedCluster(lab, folder, distribution, Site.HOSTS)) {
      story.tell("three members start in the lab " + lab.environment().get("LAB_PREFIX"));
      for (var member : PackagedCluster.NAMES) {
        cluster.clock(member, Duration.ZERO);
        cluster.machine(member).unthrottle();
        cluster.launch(member);
      }
      try (var site = new Site(lab, cluster, folder);
          var traffic = new Traffic(lab)) {
        try {
          var health = new Health(cluster, site);
          require(health::members);
          site.build();
          require(health::all);
          site.start(traffic);
          // The gateway has learned the address of its next hop by now.
          require(health::all);
          try (var writers = new Writers(cluster, seed)) {
            return new Storm(story, health, traffic, writers).play(plot, folder);
          }
        } finally {
          site.keepLogs();
        }
      }
    }
  }

  private static void require(Supplier<Optional<String>> condition) throws InterruptedException {
    var lacking = Health.await(START, condition);
    if (lacking.isPresent()) {
      throw new IllegalStateException("before the first fault, " + lacking.get());
    }
  }

  private boolean play(Plot plot, Path folder) throws Exception {
    story.begin("no fault yet", Excuse.NONE);
    pause(Duration.ofSeconds(3));
    plot.play(this);
    var gaps = new ArrayList<>(writers.gaps());
    writers.stop();
    if (Health.await(RECOVERY, health::all).isEmpty()) {
      writers.faults().forEach(story::fail);
      checkNewVms();
      checkObservation();
    } else {
      story.fail("without writers, " + health.all().orElse("the cluster recovered only late"));
    }
    pause(LAST_ANSWERS);
    gaps.addAll(traffic.gaps());
    story.tell(writers.toString());
    story.tell(traffic.totals());
    boolean passed = story.conclude(gaps);
    if (passed) {
      System.out.println("PASS: no commit, packet between VMs or connection was lost.");
    } else {
      describe(folder.resolve("state"));
    }
    return passed;
  }

  /** Each kind has its turn before one is repeated. */
  private void suffer(long seed, Duration length, List<Fault.Kind> kinds)
      throws InterruptedException {
    // The first numbers of Random are similar for similar seeds.
    var random = new Random(new SplittableRandom(seed).nextLong());
    var deck = new ArrayDeque<Fault.Kind>();
    long end = System.nanoTime() + length.toNanos();
    do {
      if (deck.isEmpty()) {
        var shuffled = new ArrayList<>(kinds);
        Collections.shuffle(shuffled, random);
        deck.addAll(shuffled);
      }
      long over = suffer(deck.remove(), random);
      if (!recovers(over, RECOVERY, health::hosts) || !recovers(over, START, health::members)) {
        return;
      }
      pause(Duration.ofMillis(random.nextInt(LONGEST_CALM_MILLIS)));
      story.review(gaps());
    } while (System.nanoTime() < end);
    if (recovers(System.nanoTime(), RECOVERY, health::all)) {
      story.tell("all hosts are in sync");
    }
  }

  /** Causes one fault at the leader or at the owner of a host, and returns the time of its end. */
  private long suffer(Fault.Kind kind, Random random) throws InterruptedException {
    var host = Site.HOSTS.get(random.nextInt(Site.HOSTS.size()));
    var leader = cluster.leader();
    var owner = cluster.owner(host);
    var victim = (kind.hitsLeader(random) ? leader : owner).orElse("m1");
    var fault = Fault.of(kind, cluster, victim, random);
    var hold = fault.least().plusMillis(random.nextInt(SPREAD_MILLIS));
    story.begin(
        "%s (%d s; %s leads, %s has %s)"
            .formatted(
                fault.what(), hold.toSeconds(), leader.orElse("none"), owner.orElse("none"), host),
        kind == Fault.Kind.MAJORITY ? Excuse.COMMITS : Excuse.NONE);
    fault.begin().run();
    pause(hold);
    fault.end().run();
    story.tell("  over");
    return System.nanoTime();
  }

  /** Follows upgrade.md, with the leader first: that causes the most changes of leader. */
  private void upgrade(Path distribution) throws InterruptedException {
    var remaining = new ArrayList<>(PackagedCluster.NAMES);
    while (!remaining.isEmpty()) {
      var member = cluster.leader().filter(remaining::contains).orElse(remaining.get(0));
      remaining.remove(member);
      story.begin(member + " is upgraded", Excuse.SERVICES);
      cluster.end(member, "TERM");
      cluster.install(member, distribution);
      cluster.launch(member);
      if (!recovers(System.nanoTime(), START, health::all)) {
        return;
      }
      story.tell("  it runs " + cluster.status(member).map(s -> s.getVersion()).orElse("nothing"));
      pause(REGAINED);
      story.review(gaps());
    }
    var members = cluster.members("m1").orElseThrow();
    if (members.getMembersList().stream().anyMatch(m -> m.getVersion() != members.getVersion())) {
      story.fail("the cluster still has the format version " + members.getVersion());
    }
  }

  /** Whether the condition holds in time after the end of a fault. */
  private boolean recovers(long over, Duration limit, Supplier<Optional<String>> condition)
      throws InterruptedException {
    var lacking =
        Health.await(
            limit.minusNanos(System.nanoTime() - over),
            () -> {
              restartExited();
              return condition.get();
            });
    lacking.ifPresent(what -> story.fail(limit.toSeconds() + " s after the fault, " + what));
    return lacking.isEmpty();
  }

  private void restartExited() {
    for (var member : PackagedCluster.NAMES) {
      if (cluster.hasExited(member)) {
        story.fail(member + " has exited by itself");
        cluster.launch(member);
      }
    }
  }

  /** Shows without the members' own reports that each host follows changes. */
  private void checkNewVms() throws InterruptedException {
    for (var name : Site.LATE_VMS) {
      cluster.commit(Site.rows(Site.port(name)));
      var vm = site.bind(name);
      Health.await(
              RECOVERY,
              () ->
                  vm.reaches(Site.ipv4("b3"))
                      ? Optional.empty()
                      : Optional.of("the new VM " + name + " does not reach b3"))
          .ifPresent(story::fail);
    }
  }

  private void checkObservation() {
    var report =
        cluster.ask("m1", api -> api.listConnections(ConnectionQuery.getDefaultInstance()));
    if (report.getConnectionsList().stream()
        .noneMatch(seen -> seen.getPort() == Site.BLOCKED_PORT)) {
      story.fail("observation does not show the connections that an ACL drops");
    }
  }

  private List<Gap> gaps() {
    return Stream.concat(traffic.gaps().stream(), writers.gaps().stream()).toList();
  }

  private void describe(Path file) throws IOException {
    var text = new StringBuilder();
    for (var command : List.of("cluster", "status", "problems", "bgp")) {
      text.append("# heddlectl ").append(command).append('\n').append(cluster.heddlectl(command));
    }
    Files.writeString(file, text);
  }

  private static void pause(Duration time) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(time.toMillis());
  }
}
