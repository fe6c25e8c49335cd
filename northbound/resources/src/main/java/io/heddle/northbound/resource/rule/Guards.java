package io.heddle.northbound.resource.rule;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.draft.Settings;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Guards about the ports, groups and networks of resources. */
public final class Guards implements ResourceKind<GuardResource> {
  private static final String OUTSIDE = "outside";
  private static final String ALWAYS = "always-reaches";
  private static final List<String> RULES = List.of("never-reaches", ALWAYS, "isolated");

  /** Keys of external_ids, with the fields as the user wrote them. */
  private static final String FROM = "heddle-from";

  private static final String TO = "heddle-to";
  private static final String PROTOCOL = "heddle-protocol";
  private static final String PORTS = "heddle-ports";

  @Override
  public Phase phase() {
    return Phase.RULES;
  }

  @Override
  public String name(GuardResource wanted) {
    return wanted.getName();
  }

  @Override
  public Stream<GuardResource> all(GuardResource selection, Rows rows) {
    return rows.withKey(Guard.class, Mark.GUARD.key()).stream().map(Guards::describe);
  }

  @Override
  public Optional<GuardResource> find(GuardResource wanted, Rows rows) {
    return mainRows(wanted, rows).stream().findFirst().map(Guards::describe);
  }

  private static GuardResource describe(Stored<Guard> stored) {
    var row = stored.row();
    var guard =
        GuardResource.newBuilder()
            .setName(row.getName())
            .setRule(row.getRule())
            .setFrom(stored.id(FROM))
            .setTo(stored.id(TO))
            .setProtocol(stored.id(PROTOCOL))
            .addAllVia(row.getViaList())
            .setAction(row.getAction());
    Fields.given(stored.id(PORTS)).ifPresent(guard::setPorts);
    return guard.build();
  }

  @Override
  public List<Stored<Guard>> mainRows(GuardResource wanted, Rows rows) {
    return rows.where(Guard.class, "name", wanted.getName()).stream()
        .filter(row -> !row.id(Mark.GUARD).isEmpty())
        .toList();
  }

  @Override
  public CommandFailure absent(GuardResource wanted, Rows rows) {
    return rows.absent(Guard.class, Mark.GUARD, wanted.getName());
  }

  @Override
  public CommandFailure taken(GuardResource wanted) {
    return Rows.taken("guard", wanted.getName());
  }

  @Override
  public void write(GuardResource wanted, Draft draft) {
    var name = wanted.getName();
    Mark.GUARD.checkName(name);
    var old = Stored.first(mainRows(wanted, draft.rows()), Guard.getDefaultInstance());
    var protocol = Protocol.parse(wanted.getProtocol());
    var match = protocol.match(Fields.given(wanted.hasPorts(), wanted.getPorts()));
    var row =
        old.row().toBuilder()
            .setName(name)
            .setRule(choice("rule", wanted.getRule(), RULES))
            .setFrom(end("from", wanted.getFrom(), draft.rows()))
            .setTo(end("to", wanted.getTo(), draft.rows()))
            .setMatch(protocol.equals(Protocol.ALL) ? "" : match)
            .clearVia()
            .addAllVia(Addresses.texts(wanted.getViaList().stream().map(Addresses::parse).toList()))
            .clearIgnoreSpoofing()
            .setAction(
                choice(
                    "action",
                    Fields.given(wanted.getAction()).orElse("refuse"),
                    List.of("refuse", "warn")))
            .putExternalIds(Mark.GUARD.key(), name);
    var settings = new Settings(old, draft);
    settings.set(FROM, wanted.getFrom());
    settings.set(TO, wanted.getTo());
    settings.set(PROTOCOL, protocol.name());
    settings.set(PORTS, wanted.getPorts());
    settings.writeTo(row::putExternalIds, row::removeExternalIds);
    draft.save(old, row);
    // An owner may keep anything away from its ports. Other guards restrict the owners of their
    // ends.
    Stream.of(wanted.getTo(), wanted.getFrom())
        .filter(end -> !isKeyword(end))
        .limit(row.getRule().equals(ALWAYS) ? 2 : 1)
        .forEach(end -> Consent.checkTarget(end, draft));
  }

  private static String choice(String field, String text, List<String> choices) {
    return Optional.of(text.strip().toLowerCase(Locale.ROOT))
        .filter(choices::contains)
        .orElseThrow(
            () ->
                CommandFailure.invalid("%s: \"%s\" is none of %s".formatted(field, text, choices)));
  }

  private static boolean isKeyword(String end) {
    return end.equals(Rules.ANY) || end.equals(OUTSIDE);
  }

  private static String end(String field, String name, Rows rows) {
    if (name.isEmpty()) {
      throw CommandFailure.invalid(
          field + ": give a port, a group, a network, \"outside\" or \"any\"");
    } else if (isKeyword(name)) {
      return name;
    }
    var party = Party.withPorts(rows, name);
    return switch (party.sort()) {
      case NETWORK -> "switch:" + name;
      case GROUP -> "group:" + party.selector().substring(1);
      default -> "port:" + Port.read(rows, name).ifaceId();
    };
  }

  @Override
  public void delete(GuardResource wanted, Draft draft) {
    mainRows(wanted, draft.rows()).forEach(draft::delete);
  }
}
