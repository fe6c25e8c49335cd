package io.heddle.northbound.client;

import io.heddle.northbound.authority.TestCertificates;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.northbound.view.TextTable;
import io.heddle.v1.MemberActivity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the certificates of the controllers, or creates some for tests. */
@Command(
    name = "certificates",
    description = {
      "Shows the certificate of each controller and when it expires.",
      "With a directory, creates a test CA and certificates there as PEM files, without asking"
          + " a controller."
    })
final class CertificatesCommand extends Subcommand {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "DIRECTORY",
      description = "a directory for test certificates; a CA in it is used again")
  private Path folder;

  @Option(
      names = "--controller",
      paramLabel = "NAME",
      description = "create one for a controller, in a cluster for the member (can be repeated)")
  private List<String> controllers = List.of();

  @Option(
      names = "--address",
      paramLabel = "NAME",
      description = "further DNS name or IP address of the controllers (can be repeated)")
  private List<String> addresses = List.of();

  @Option(
      names = "--chassis",
      paramLabel = "NAME",
      description = "create one for the host with this system-id (can be repeated)")
  private List<String> chassis = List.of();

  @Option(
      names = "--client",
      paramLabel = "NAME",
      description = "create one for a client of the API (can be repeated)")
  private List<String> clients = List.of();

  @Option(
      names = "--days",
      paramLabel = "NUMBER",
      defaultValue = "365",
      description = "number of days for which created certificates are valid (default: 365)")
  private int days;

  @Option(names = "--json", description = "print the controllers' certificates as JSON")
  private boolean json;

  @Override
  public Integer call() throws GeneralSecurityException {
    if (folder != null) {
      create();
    } else if (!controllers.isEmpty() || !chassis.isEmpty() || !clients.isEmpty()) {
      throw usageError("name a folder for the certificates");
    } else {
      show();
    }
    return 0;
  }

  private void show() {
    try (var client = connect()) {
      var activity = client.northbound().activity();
      var table = new TextTable("MEMBER", "CERTIFICATE", "VALID UNTIL");
      for (var member : activity.getMembersList()) {
        if (json) {
          out().println(RowText.json(certificate(member)));
        }
        boolean encrypted = member.getCertificateExpires() != 0;
        table.add(
            member.getMember(),
            encrypted ? member.getCertificate() : "none: TLS is not configured",
            encrypted ? Instant.ofEpochSecond(member.getCertificateExpires()).toString() : "");
      }
      if (!json) {
        out().print(table.text());
        activity
            .getSilentMembersList()
            .forEach(name -> out().println(RowText.safe("Incomplete: no answer from " + name)));
      }
    }
  }

  /** Only the fields about the certificate. */
  private static MemberActivity certificate(MemberActivity member) {
    return MemberActivity.newBuilder()
        .setMember(member.getMember())
        .setCertificate(member.getCertificate())
        .setCertificateExpires(member.getCertificateExpires())
        .build();
  }

  private void create() throws GeneralSecurityException {
    var place = folder.toAbsolutePath().normalize();
    try {
      new TestCertificates(controllers, addresses, chassis, clients, days)
          .create(place, out()::println);
    } catch (IOException e) {
      throw CommandFailure.invalid(place + " cannot be used: " + UnusableFile.why(e));
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
  }
}
