package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Needs;
import io.heddle.model.SourceTree;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Ansible's role resources, with the packaged heddlectl and a controller on this machine. */
@Timeout(600)
class AnsibleResourcesIT {
  private static final String PLAYBOOK =
      """
      - hosts: localhost
        gather_facts: false
        roles: [resources]
      """;
  private static final String SITE =
      """
      heddle_owner: site
      heddle_prune: true
      heddle_resources:
      - network: {name: web, subnets: [10.0.1.0/24]}
      - port: {name: vm1, network: web}
      - rule: {name: closed, target: web, verdict: deny}
      """;

  @TempDir Path folder;
  private final LabMember.Ports ports = LabMember.Ports.free();
  private final Commands heddlectl = new Commands(ports.grpc());

  @Test
  void eachRunIsAtMostOneCommit() throws Exception {
    try (var controller = new LabMember(folder.resolve("data"), ports)) {
      heddlectl.run(0, "network add other 10.0.9.0/24");
      heddlectl.run(0, "port add other old");
      play(0, SITE, "changed=2");
      play(0, SITE, "changed=0");
      var before = heddlectl.run(0, "resources");
      long revision = controller.store().snapshot().revision();

      var renamed =
          SITE.replace("closed", "rest") + "heddle_absent_resources: [port: {name: old}]\n";
      var plan = play(0, renamed, "Plan for owner site", "--check");
      for (var line : List.of("+ rule rest", "- rule closed", "- port old")) {
        assertTrue(plan.contains(line), plan);
      }
      play(2, renamed.replace("target: web", "target: wbe"), "line 3 (rule rest): there is no");
      assertEquals(before, heddlectl.run(0, "resources"));

      play(0, renamed, "changed=2");
      heddlectl.prints(
          0, "diff " + (revision + 1), "+ Acl rest", "- Acl closed", "- LogicalSwitchPort old");
      var after = heddlectl.run(0, "resources");
      assertTrue(after.contains("\"other\"") && after.contains("\"vm1\""), after);
      assertFalse(after.contains("closed"), after);
    }
  }

  /** Returns Ansible's output, which must have the given part. */
  private String play(int exitCode, String variables, String part, String... options)
      throws Exception {
    var words = new ArrayList<>(List.of(Needs.program("ansible-playbook"), "-i", "localhost,"));
    words.addAll(List.of("-c", "local", "-e", "ansible_python_interpreter=/usr/bin/python3"));
    words.addAll(List.of("-e", "@" + Files.writeString(folder.resolve("site.yml"), variables)));
    words.add(Files.writeString(folder.resolve("play.yml"), PLAYBOOK).toString());
    words.addAll(List.of(options));
    var log = folder.resolve("play.log");
    var builder =
        new ProcessBuilder(words)
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH",
                SourceTree.path(".run/heddle/bin") + ":" + System.getenv("PATH"),
                "LC_ALL",
                "C.UTF-8",
                "HEDDLE_SERVER",
                "127.0.0.1:" + ports.grpc(),
                "ANSIBLE_HOME",
                folder.resolve("home").toString(),
                "ANSIBLE_PIPELINING",
                "1",
                "ANSIBLE_ROLES_PATH",
                SourceTree.path("distribution/ansible/roles").toString()));
    var process = builder.start();
    try {
      process.waitFor();
    } finally {
      process.destroyForcibly();
    }
    var output = Files.readString(log);
    assertEquals(exitCode, process.exitValue(), output);
    assertTrue(output.contains(part), output);
    return output;
  }
}
