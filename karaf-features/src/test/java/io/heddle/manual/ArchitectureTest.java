package io.heddle.manual;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.plan.Layer;
import io.heddle.model.Thorough;
import io.heddle.model.cluster.FormatRaise;
import io.heddle.model.migration.HostController;
import io.heddle.model.net.Address;
import io.heddle.model.replay.OldRefusals;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.ModelLimits;
import io.heddle.northbound.migration.follower.OvnConnections;
import io.heddle.northbound.migration.follower.OvnNetwork;
import io.heddle.runtime.Timings;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the dependencies that ARCHITECTURE.md allows. */
@Thorough
class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          // Generated classes, which know only each other and Protobuf.
          .withImportOption(
              location ->
                  !location.contains("/io/heddle/v1/") || location.contains("/LostConnections"))
          .importPaths(
              Sources.MODULES.stream().map(module -> module.resolve("target/classes")).toList());

  private static final String COMPONENT = "org.osgi.service.component.annotations.Component";
  private static final String HEDDLECTL = "io.heddle.northbound.client..";
  private static final String CLIENT = "io.heddle.client";
  private static final String[] SOUTHBOUND = packages("southbound-openflow", "southbound-ovsdb");
  private static final String[] COMPILER = packages("flow-compiler");
  private static final String[] CONTAINER = packages("karaf-features");

  private static String[] packages(String... modules) {
    return Stream.of(modules)
        .flatMap(module -> Stream.of(new File("../" + module, "src/main/java/io/heddle").list()))
        .map(name -> "io.heddle." + name + "..")
        .toArray(String[]::new);
  }

  /** Otherwise, rules would hold for a module that is not compiled. */
  @Test
  void eachSourceFileIsChecked() throws IOException {
    var names = Sources.all().stream().map(Sources.Source::className);
    assertEquals(List.of(), names.filter(name -> !CLASSES.contain(name)).toList());
  }

  @Test
  void noModuleKnowsTheContainer() {
    noClasses()
        .that()
        .resideOutsideOfPackages(CONTAINER)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(CONTAINER)
        .check(CLASSES);
  }

  @Test
  void theContainerKnowsNeitherRaftNorTheApi() {
    noClasses()
        .that()
        .resideInAnyPackage(CONTAINER)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.heddle.northbound.raft..", "io.heddle.northbound.grpc..")
        .check(CLASSES);
  }

  @Test
  void thePageKnowsNoFlowsAndNoHosts() {
    noClasses()
        .that()
        .resideInAnyPackage("io.heddle.web..", "io.heddle.northbound.http")
        .should()
        .dependOnClassesThat(resideInAnyPackage(COMPILER).or(resideInAnyPackage(SOUTHBOUND)))
        .check(CLASSES);
  }

  /** It reads OVN's databases itself, with two classes of the follower. */
  @Test
  void heddlectlKnowsNoServer() {
    var server =
        resideInAnyPackage(
                "io.heddle.northbound.collector..",
                "io.heddle.northbound.division..",
                "io.heddle.northbound.writer..",
                "io.heddle.northbound.raft..",
                "io.heddle.northbound.grpc..",
                "io.heddle.northbound.guard..",
                "io.heddle.northbound.wiring..",
                "io.heddle.northbound.bgp..",
                "io.heddle.northbound.ovsdb",
                "io.heddle.northbound.migration.follower..",
                "..osgi..")
            .and(not(belongToAnyOf(OvnNetwork.class, OvnConnections.class)));
    noClasses()
        .that()
        .resideInAnyPackage(HEDDLECTL, CLIENT, "io.heddle.northbound.view..")
        .should()
        .dependOnClassesThat(server)
        .check(CLASSES);
  }

  /** Programs that depend on the client get no other module, and no library of the model. */
  @Test
  void theClientKnowsOnlyMessagesAndTls() {
    noClasses()
        .that()
        .resideInAPackage(CLIENT)
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.heddle..")
                .and(
                    not(
                        resideInAnyPackage(
                            CLIENT,
                            "io.heddle.v1..",
                            "io.heddle.tls",
                            "io.heddle.northbound.failure")))
                .and(
                    not(
                        belongToAnyOf(
                            Timings.class,
                            ModelLimits.class,
                            FormatVersion.class,
                            HostController.class))))
        .check(CLASSES);
  }

  /** No bundle contains it; the console loads it from its jar. */
  @Test
  void noServerKnowsHeddlectl() {
    noClasses()
        .that()
        .resideOutsideOfPackages(HEDDLECTL, CLIENT)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(HEDDLECTL, CLIENT)
        .check(CLASSES);
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.heddle.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void packagesHaveAtMostFortyFiles() {
    var files =
        CLASSES.stream()
            .filter(type -> type.isTopLevelClass() && !type.getPackageName().endsWith(".internal"))
            .collect(groupingBy(JavaClass::getPackageName, counting()));
    assertTrue(files.get("io.heddle.framework.topology") <= 25, () -> "" + files);
    files.values().removeIf(count -> count <= 40);
    assertEquals(Map.of(), files);
  }

  @Test
  void topologyKnowsNoFlows() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAPackage("io.heddle.framework.topology..")
            .should()
            .dependOnClassesThat(
                resideInAnyPackage(COMPILER)
                    .and(not(resideInAnyPackage("io.heddle.framework.topology..")))
                    .and(not(belongToAnyOf(Family.class, Bits.class, Layer.class))));
    rule.check(CLASSES);
  }

  @Test
  void topologyHasNoCycleBetweenClasses() {
    var byFile =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass type) {
            return type.getPackageName().equals("io.heddle.framework.topology")
                ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
                : SliceIdentifier.ignore();
          }

          @Override
          public String getDescription() {
            return "the files of topology";
          }
        };
    slices().assignedFrom(byFile).should().beFreeOfCycles().check(CLASSES);
  }

  /** Only the classes that start the compiler, explanations and the analysis name topics. */
  @Test
  void sharedCodeKnowsNoTopic() {
    ArchRule rule =
        noClasses()
            .that(resideInAnyPackage(COMPILER))
            .and()
            .resideOutsideOfPackages(
                "io.heddle.feature..",
                "io.heddle.compiler.wiring..",
                "io.heddle.compiler.check..",
                "io.heddle.analysis.explain..",
                "io.heddle.analysis.reach..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.heddle.feature..");
    rule.check(CLASSES);
  }

  @Test
  void modelKnowsNoOtherModule() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAPackage("io.heddle.model..")
            .should()
            .dependOnClassesThat(
                resideInAnyPackage(COMPILER)
                    .or(resideInAnyPackage(SOUTHBOUND))
                    .or(resideInAnyPackage("io.heddle.northbound..")));
    rule.check(CLASSES);
  }

  /** All modules may use it, including heddlectl, which logs nothing. */
  @Test
  void tlsKnowsNothingButJava() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAPackage("io.heddle.tls..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "io.heddle.model..",
                "io.heddle.v1..",
                "io.heddle.northbound..",
                "io.heddle.openflow..",
                "io.heddle.ovsdb..",
                "io.grpc..",
                "io.netty..",
                "org.slf4j..");
    rule.check(CLASSES);
  }

  @Test
  void compilerKnowsOnlyTheModel() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAnyPackage(COMPILER)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "io.heddle.northbound..", "io.heddle.openflow..", "io.heddle.ovsdb..");
    rule.check(CLASSES);
  }

  @Test
  void flowsKnowNoRows() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAPackage("io.heddle.framework.flow..")
            .should()
            .dependOnClassesThat(
                resideInAnyPackage("io.heddle.model..", "io.heddle.engine..", "io.heddle.v1..")
                    .and(not(belongToAnyOf(Address.class))));
    rule.check(CLASSES);
  }

  /** The compiler knows all three, the analysis the features, and these only the framework. */
  @Test
  void flowsDoNotDependOnTheirAnalysis() {
    assertEquals(
        Set.of(
            "io.heddle.framework..",
            "io.heddle.feature..",
            "io.heddle.analysis..",
            "io.heddle.compiler.."),
        Set.of(COMPILER));
    noClasses()
        .that()
        .resideInAnyPackage("io.heddle.framework..", "io.heddle.feature..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.heddle.analysis..", "io.heddle.compiler..")
        .check(CLASSES);
  }

  @Test
  void northboundKnowsNoFlows() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAPackage("io.heddle.northbound..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(COMPILER).or(resideInAnyPackage(SOUTHBOUND)));
    rule.check(CLASSES);
  }

  @Test
  void southboundsDoNotKnowEachOther() {
    ArchRule rule =
        slices().matching("io.heddle.(openflow|ovsdb)..").should().notDependOnEachOther();
    rule.check(CLASSES);
  }

  @Test
  void southboundsKnowNoNorthbound() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAnyPackage(SOUTHBOUND)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.heddle.northbound..");
    rule.check(CLASSES);
  }

  @Test
  void atomixIsBehindOnePackage() {
    ArchRule rule =
        classes()
            .that()
            .resideInAPackage("io.heddle..")
            .and()
            .resideOutsideOfPackage("io.heddle.northbound.raft..")
            .should()
            .onlyDependOnClassesThat()
            .resideOutsideOfPackage("io.atomix..");
    rule.check(CLASSES);
  }

  @Test
  void jddIsBehindOnePackage() {
    ArchRule rule =
        noClasses()
            .that()
            .resideOutsideOfPackage("io.heddle.analysis.reach.sets")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("jdd..");
    rule.check(CLASSES);
  }

  /**
   * They read rows through the topics or flows from plans, and must also work for snapshots that
   * are not compiled.
   */
  @Test
  void analysesKnowNoCompiler() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAnyPackage(
                "io.heddle.analysis.reach..",
                "io.heddle.analysis.explain..",
                "io.heddle.analysis.trace..")
            .should()
            .dependOnClassesThat(
                resideInAnyPackage(SOUTHBOUND)
                    .or(resideInAnyPackage("io.heddle.compiler..", "io.heddle.northbound..")));
    rule.check(CLASSES);
  }

  @Test
  void grpcIsBehindTheNorthbound() {
    ArchRule rule =
        noClasses()
            .that()
            .resideOutsideOfPackages(
                "io.heddle.northbound.grpc..",
                HEDDLECTL,
                CLIENT,
                "io.heddle.northbound.ovsdb..",
                "io.heddle.northbound.bgp",
                "io.heddle.northbound.http",
                "io.heddle.v1..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.grpc..");
    rule.check(CLASSES);
  }

  @Test
  void theOvsdbServerKnowsNettyButNotGrpc() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAnyPackage(
                "io.heddle.northbound.ovsdb..",
                "io.heddle.northbound.bgp",
                "io.heddle.northbound.http")
            .should()
            .dependOnClassesThat(resideInAPackage("io.grpc.."));
    rule.check(CLASSES);
  }

  /** A shaded copy would be a second Netty, which updates of the first do not reach. */
  @Test
  void nothingUsesAShadedLibrary() {
    noClasses().should().dependOnClassesThat(resideInAPackage("..shaded..")).check(CLASSES);
  }

  /** A resolver that does not answer would delay each connection by seconds. */
  @Test
  void noPeerIsLookedUpInDns() {
    noClasses()
        .should()
        .callMethod(InetAddress.class, "getHostName")
        .orShould()
        .callMethod(InetAddress.class, "getCanonicalHostName")
        .orShould()
        .callMethod(InetSocketAddress.class, "getHostName")
        .orShould()
        .dependOnClassesThat()
        .resideInAPackage("com.sun.net.httpserver")
        .check(CLASSES);
  }

  @Test
  void openflowjavaIsBehindOnePackage() {
    ArchRule rule =
        noClasses()
            .that()
            .resideOutsideOfPackage("io.heddle.openflow..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "org.opendaylight.openflowjava..",
                "org.opendaylight.yang.gen.v1.urn.opendaylight..");
    rule.check(CLASSES);
  }

  @Test
  void ovsdbLibraryIsBehindOnePackage() {
    ArchRule rule =
        noClasses()
            .that()
            .resideOutsideOfPackage("io.heddle.ovsdb..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.opendaylight.ovsdb..");
    rule.check(CLASSES);
  }

  @Test
  void fabric8IsBehindOnePackage() {
    ArchRule rule =
        noClasses()
            .that()
            .resideOutsideOfPackage("io.heddle.kubernetes.api..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.fabric8..");
    rule.check(CLASSES);
  }

  /** The watcher is optional, and a client of the store like any other. */
  @Test
  void kubernetesKnowsOnlyTheModelAndNoModuleKnowsIt() {
    var watcher = resideInAPackage("io.heddle.kubernetes..");
    var modules =
        resideInAPackage("io.heddle..")
            .and(
                not(
                    resideInAnyPackage(
                        "io.heddle.model..",
                        "io.heddle.engine",
                        "io.heddle.runtime",
                        "io.heddle.v1..")))
            .and(not(watcher));
    noClasses().that(watcher).should().dependOnClassesThat(modules).check(CLASSES);
    noClasses().that(not(watcher)).should().dependOnClassesThat(watcher).check(CLASSES);
  }

  @Test
  void antlrIsBehindOnePackage() {
    ArchRule rule =
        noClasses()
            .that()
            .resideOutsideOfPackage("io.heddle.framework.expression..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.antlr..", "io.heddle.framework.expression.internal..");
    rule.check(CLASSES);
  }

  /** heddlectl loads it only to create certificates. */
  @Test
  void bouncyCastleIsBehindOnePackage() {
    ArchRule rule =
        noClasses()
            .that()
            .resideOutsideOfPackage("io.heddle.northbound.authority..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.bouncycastle..");
    rule.check(CLASSES);
  }

  @Test
  void micrometerIsBehindOnePackage() {
    ArchRule rule =
        noClasses()
            .that()
            .resideOutsideOfPackage("io.heddle.metrics..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.micrometer..", "io.prometheus..");
    rule.check(CLASSES);
  }

  /** The launcher starts the framework itself. */
  @Test
  void osgiIsKnownOnlyToItsComponents() {
    ArchRule rule =
        noClasses()
            .that()
            .resideOutsideOfPackages(
                "io.heddle..osgi..", "io.heddle.console..", "io.heddle.launcher..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.osgi..");
    rule.check(CLASSES);
  }

  /** Otherwise a seed would not decide what happens in the simulation. */
  @Test
  void timeAndThreadsComeFromTheScheduler() throws IOException {
    var calls = RealTime.calls(CLASSES);
    assertEquals(
        List.of(), ExceptedClasses.remove("real-time.txt", calls.keySet()), "needless lines");
    assertEquals(Map.of(), calls);
  }

  /** Such code misses a change as soon as it reads a further row. */
  @Test
  void onlyListedClassesHandleChanges() throws IOException {
    var handlers = new TreeSet<String>();
    CLASSES
        .get("io.heddle.model.state.Change")
        .getMethod("kind")
        .getAccessesToSelf()
        .forEach(call -> handlers.add(ExceptedClasses.name(call.getOriginOwner())));
    var needless = ExceptedClasses.remove("change-handlers.txt", handlers);
    assertAll(
        () -> assertEquals(List.of(), needless, "needless lines"),
        () -> assertEquals(Set.of(), handlers));
  }

  /**
   * A part with a default would escape virtual time without notice. {@code RaftStore.open} and
   * {@code StoppedStore} block on real sockets and files, so they cannot run there.
   */
  @Test
  void onlyComponentsChooseTheScheduler() {
    noClasses()
        .that()
        .resideOutsideOfPackage("..osgi")
        .and()
        .haveNameNotMatching(".*\\.raft\\.(Raft|Stopped)Store")
        .should()
        .callMethod("io.heddle.runtime.Scheduler", "system")
        .check(CLASSES);
  }

  /**
   * The first commit after a release deletes that release's gates, or makes them rules of the
   * replay. So a gate elsewhere can only wait for the format under development.
   */
  @Test
  void noGateNamesAnOldFormat() throws IOException {
    var constants =
        Stream.of(FormatVersion.class.getDeclaredFields())
            .filter(
                field -> Modifier.isStatic(field.getModifiers()) && field.getType() == int.class)
            .map(Field::getName);
    assertEquals(Set.of("VERSION", "OLDEST"), constants.collect(toSet()));
    assertEquals(FormatVersion.VERSION - 1, FormatVersion.OLDEST);
    var version = "(FormatVersion\\.of\\([\\w.()]*\\)|[fF]ormatVersion(\\(\\))?|getVersion\\(\\))";
    var gate =
        Pattern.compile(
            version + "\\s*([<>]=?|[=!]=)\\s*[1-9]|FormatVersion\\.(VERSION|OLDEST)\\s*-");
    var gated = new ArrayList<String>();
    for (var source : Sources.all()) {
      if (!source.className().startsWith("io.heddle.model.replay.")
          && gate.matcher(Files.readString(source.file())).find()) {
        gated.add(source.className());
      }
    }
    assertEquals(List.of(), gated);
  }

  /** Only the code that executes log entries may follow the rules of an old format. */
  @Test
  void oldRulesStayInTheStateMachine() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.heddle.model.replay",
            "io.heddle.model.schema",
            "io.heddle.model.state",
            "io.heddle.model.allocation",
            "io.heddle.model.apply",
            "io.heddle.model.ovn..",
            "io.heddle.northbound.raft.state")
        .and()
        .doNotBelongToAnyOf(FormatRaise.class)
        .should()
        .dependOnClassesThat(belongToAnyOf(OldRule.class, OldRefusals.class))
        .check(CLASSES);
  }

  @Test
  void namesAreDomainNouns() {
    ArchRule rule =
        noClasses()
            .should()
            .haveNameMatching("io\\.heddle\\.(?!v1).*(Impl|Manager|Util|Utils|Helper)(\\$.*)?");
    rule.check(CLASSES);
  }

  /** On a busy machine, the container reads its configuration after it has started the bundles. */
  @Test
  void componentsWaitForTheirConfiguration() {
    var configured =
        CLASSES.stream()
            .flatMap(type -> type.tryGetAnnotationOfType(COMPONENT).stream())
            .filter(component -> component.hasExplicitlyDeclaredProperty("configurationPid"))
            .toList();
    assertFalse(configured.isEmpty());
    for (var component : configured) {
      var policy = component.tryGetExplicitlyDeclaredProperty("configurationPolicy");
      assertTrue(policy.toString().contains("REQUIRE"), component.getOwner().getFullName());
    }
  }
}
