package io.heddle.northbound.rowfile;

import com.google.common.base.Ascii;
import com.google.common.collect.Multimaps;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Makes one change from several files. If they name one owner, it has all of them. Otherwise each
 * file needs its own.
 */
final class FileOwners {
  /** The controller repeats so many characters of the first mistake. */
  private static final int ECHOED = 100;

  private FileOwners() {}

  /**
   * @param faults the mistakes that are known already; gets the others
   * @return after a mistake, the rest of the files as a change that the controller refuses
   */
  static ResourceChange combine(
      List<ResourceFile> files, ResourceFile.Options options, List<String> faults)
      throws RowFile.MalformedException {
    var given = options.owner().map(String::strip);
    if (given.filter(String::isEmpty).isPresent()) {
      throw new RowFile.MalformedException("--owner is empty");
    } else if (options.prune() && options.absent()) {
      throw new RowFile.MalformedException("give --prune or --absent, not both");
    }
    var owners =
        Stream.concat(given.stream(), files.stream().map(ResourceFile::owner))
            .filter(owner -> !owner.isEmpty())
            .distinct()
            .toList();
    var change =
        ResourceChange.newBuilder()
            .setAction(ResourceChange.Action.DECLARE)
            .setTakeOver(options.takeOver());
    boolean several = given.isEmpty() && owners.size() > 1;
    var common = several || owners.isEmpty() ? "" : owners.getFirst();
    var byOwner = Multimaps.index(files, file -> several ? file.owner() : common);
    byOwner
        .asMap()
        .forEach(
            (owner, own) -> {
              var first = own.iterator().next();
              boolean prunes =
                  options.prune()
                      || (!options.absent() && own.stream().anyMatch(ResourceFile::prunes));
              if (owner.isEmpty() && several) {
                own.forEach(
                    file ->
                        file.fault(
                            "needs the line \"owner: NAME\", because the other files have several owners"));
              } else if (owner.isEmpty() && prunes) {
                first.fault(
                    "pruning needs an owner; add the line \"owner: NAME\" or give --owner NAME, with a name that no other file uses");
              } else if (prunes
                  && faults.isEmpty()
                  && own.stream().noneMatch(ResourceFile::listsResources)) {
                first.fault(
                    "has no resources; to delete all of its owner, write \"resources: []\"");
              }
              if (!several) {
                change.setOwner(owner).setPrune(prunes);
              } else if (prunes) {
                change.addPrunedOwners(owner);
              }
              own.forEach(file -> add(file, owner, several, options.absent(), change));
            });
    if (!faults.isEmpty()) {
      change.setMistake(Ascii.truncate(faults.getFirst(), ECHOED, "…").replace('\n', ' '));
      files.forEach(file -> change.addAllUnread(file.unread()));
      if (files.stream().anyMatch(ResourceFile::isDoubtful)) {
        // A wrong owner, or rules without a name, would otherwise make all resources fail.
        change.setTakeOver(true).setPrune(true).clearPrunedOwners().setOwner("(unknown)");
      }
    }
    return change.build();
  }

  /**
   * @param each whether each resource names the owner, instead of the change
   */
  private static void add(
      ResourceFile file,
      String owner,
      boolean each,
      boolean removed,
      ResourceChange.Builder change) {
    if (!file.owner().isEmpty() && !file.owner().equals(owner)) {
      file.fault("names the owner \"" + file.owner() + "\"; leave out --owner");
    }
    UnaryOperator<Resource> marked =
        one -> {
          if (each && !one.getOwner().isEmpty() && !one.getOwner().equals(owner)) {
            file.fault(
                "has the owner \"%s\", but a resource names \"%s\""
                    .formatted(owner, one.getOwner()));
          }
          return each ? one.toBuilder().setOwner(owner).build() : one;
        };
    file.resources(!owner.isEmpty(), removed).stream()
        .map(marked)
        .forEach(removed ? change::addAbsent : change::addResources);
    file.absent(!owner.isEmpty()).stream().map(marked).forEach(change::addAbsent);
  }
}
