package io.heddle.distribution;

import static io.heddle.distribution.DebianPackage.run;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.ManualPages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's site and the licences in the Debian package. */
class PackagedManualIT {
  private static Path home;

  @BeforeAll
  static void install() throws Exception {
    home = DebianPackage.get().installed().resolve("usr/share/heddle");
  }

  @Test
  void everyLinkHasItsTarget() throws Exception {
    run(Map.of(), "site/check-links", home.resolve("manual"));
  }

  @Test
  @Tag("long")
  void searchAndPicturesNeedNoServer() throws Exception {
    var site = home.resolve("manual");
    var command =
        new ArrayList<Object>(
            List.of("node", "src/test/resources/browse-manual.cjs", site.toUri()));
    for (var page : ManualPages.all()) {
      if (Files.readString(page).contains("```mermaid")) {
        command.add(page.getFileName().toString().replace(".md", ".html"));
      }
    }
    run(Map.of(), command.toArray());
  }

  @Test
  @Tag("long")
  void theSearchAnswersTheQuestionsOfNewUsers() throws Exception {
    var questions =
        Files.readAllLines(Path.of("src/test/resources/questions.txt")).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" \\| ", -1))
            .toList();
    var site = home.resolve("manual").toUri();
    var command = new ArrayList<Object>(List.of("node", "src/test/resources/ask-manual.cjs", site));
    questions.forEach(question -> command.add(question[1]));
    var found = run(Map.of(), command.toArray()).lines().toList();

    var missed = new ArrayList<String>();
    for (int i = 0; i < questions.size(); i++) {
      if (!List.of(found.get(i).split(" ", -1)).contains(questions.get(i)[2] + ".html")) {
        missed.add(questions.get(i)[1] + ": " + found.get(i));
      }
    }
    assertTrue(missed.size() <= questions.size() / 10, () -> String.join("\n", missed));
  }

  /** The provider's jar lacks them, and they require that binary copies have their text. */
  @Test
  void hasTheLicencesOfTheNativeCryptography() throws Exception {
    var text = Files.readString(home.resolve("licenses/aws-lc.txt"));
    for (var licence : List.of("OpenSSL License", "Original SSLeay License", "ISC license")) {
      assertTrue(text.contains(licence), licence);
    }
    assertTrue(Files.exists(home.resolve("licenses/amazon-corretto-crypto-provider.txt")));
  }
}
