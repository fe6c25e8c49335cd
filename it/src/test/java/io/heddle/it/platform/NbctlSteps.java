package io.heddle.it.platform;

import io.heddle.it.ovn.NbctlForm;
import io.heddle.model.MemoryStore;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.packets.Edits;
import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Converts the steps of a {@link Cloud} for ovn-nbctl, so that any northbound database takes them.
 */
public final class NbctlSteps {
  private static final Pattern UUID_TEXT =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private final MemoryStore store = new MemoryStore();
  private int symbols;

  private NbctlSteps() {}

  /** Returns for each step the arguments of one call. They are empty if no row changes. */
  public static List<List<String>> of(Cloud cloud) {
    var steps = new NbctlSteps();
    return cloud.steps().stream().map(step -> steps.words(step.rows())).toList();
  }

  private List<String> words(List<String> commands) {
    var all = new ArrayList<String>();
    for (var command : commands) {
      // The ovn-nbctl of Debian 12 knows no tiers. All ACLs of a cloud have the same one.
      for (var operations : Edits.read(store.snapshot(), command.replace(" tier=2", ""))) {
        all.addAll(byNames(NbctlForm.general(store.snapshot(), operations)));
        if (store.commit(Edit.observation(operations)).join() instanceof Outcome.Refused refused) {
          throw new IllegalArgumentException(command + ": " + refused);
        }
      }
    }
    return all;
  }

  /** Replaces the UUIDs of this store, and makes the symbols unique within the call. */
  private List<String> byNames(List<String> words) {
    var lookups = new ArrayList<String>();
    var command = new ArrayList<>(List.of("--"));
    var created = "@created" + ++symbols;
    for (var word : words) {
      boolean record = command.size() > 2 && command.get(command.size() - 3).equals("--");
      command.add(
          UUID_TEXT
              .matcher(word.replace("@row1", created))
              .replaceAll(
                  found -> record ? name(row(found.group())) : symbol(found.group(), lookups)));
    }
    lookups.addAll(command);
    return words.isEmpty() ? List.of() : lookups;
  }

  private String symbol(String uuid, List<String> lookups) {
    var row = row(uuid);

    var symbol = "@found" + ++symbols;
    lookups.addAll(
        List.of("--", "--id=" + symbol, "get", row.kind().options().getOvnTable(), name(row)));
    return symbol;
  }

  private static String name(Row row) {
    return row.value() instanceof Acl acl ? acl.getName() : row.name();
  }

  private Row row(String uuid) {
    return Schema.rows().kinds().stream()
        .flatMap(kind -> store.snapshot().row(kind, UUID.fromString(uuid)).stream())
        .findFirst()
        .orElseThrow();
  }
}
