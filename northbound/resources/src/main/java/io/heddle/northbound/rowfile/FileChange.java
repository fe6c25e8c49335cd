package io.heddle.northbound.rowfile;

import io.heddle.v1.ResourceChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a file, or the files of a directory, ask for. */
public sealed interface FileChange {
  /** Rows without an owner, or a saved plan. The store takes them as they are. */
  record Plain(RowFile rows) implements FileChange {}

  /** Resources, rows with an owner, or both. */
  record Declared(ResourceChange change) implements FileChange {}

  /**
   * Files with mistakes.
   *
   * @param rest the entries that could be read; a plan of them fails with their mistakes
   */
  record Faulty(List<String> faults, ResourceChange rest) implements FileChange {}

  /**
   * @param path a file or directory; empty for standard input
   * @throws RowFile.MalformedException if mistakes leave no entry that can be read
   */
  static FileChange read(Optional<Path> path, ResourceFile.Options options)
      throws RowFile.MalformedException {
    var faults = new ArrayList<String>();
    var files = new ArrayList<ResourceFile>();
    boolean whole = true;
    var called = path.map(Path::toString).orElse("standard input");
    try {
      if (path.isPresent() && !called.isEmpty() && Files.isDirectory(path.get())) {
        for (var file : list(path.get())) {
          try {
            files.add(
                new ResourceFile(
                    file.toString(), RowFile.values(file.toString(), FileText.read(file)), faults));
          } catch (RowFile.MalformedException e) {
            faults.addAll(e.faults());
            whole = false;
          }
        }
      } else {
        var values =
            RowFile.values(
                called,
                path.isPresent() ? FileText.read(path.get()) : FileText.read(called, System.in));
        boolean owners = options.owner().isPresent() || options.prune() || options.absent();
        if (!owners
            && values.stream().anyMatch(RowFile::isRow)
            && values.stream().noneMatch(ResourceFile::isEntry)) {
          try {
            return new Plain(RowFile.of(called, values));
          } catch (RowFile.MalformedException e) {
            if (e.rest().isEmpty() || !values.stream().allMatch(RowFile::isRow)) {
              throw e;
            }
          }
        }
        files.add(new ResourceFile(called, values, faults));
      }
    } catch (IOException e) {
      throw new RowFile.MalformedException("cannot read " + called + ": " + UnusableFile.why(e));
    }
    var change = FileOwners.combine(files, options, faults);
    if (faults.isEmpty()) {
      return new Declared(change);
    } else if (change.getResourcesCount() + change.getAbsentCount() == 0) {
      throw new RowFile.MalformedException(faults);
    }
    return new Faulty(faults, whole ? change : change.toBuilder().addUnread("").build());
  }

  /** Leaves out subdirectories, and hidden files such as those of editors. */
  private static List<Path> list(Path directory) throws IOException, RowFile.MalformedException {
    try (var entries = Files.list(directory)) {
      var files =
          entries
              .filter(
                  file ->
                      file.getFileName().toString().matches("(?i)[^.].*\\.(ya?ml|json)")
                          && !Files.isDirectory(file))
              .sorted()
              .toList();
      if (files.isEmpty()) {
        throw new RowFile.MalformedException(
            directory + ": the directory has no file *.yaml, *.yml or *.json");
      }
      return files;
    }
  }

  /** The names of its operations in messages. */
  default List<String> labels() {
    return this instanceof Plain plain ? plain.rows().labels() : List.of();
  }

  /** The same change with or without {@code --force}. */
  default FileChange forcing(boolean force) {
    return switch (this) {
      case Declared(var change) -> new Declared(change.toBuilder().setForce(force).build());
      case Faulty(var faults, var rest) ->
          new Faulty(faults, rest.toBuilder().setForce(force).build());
      case Plain _ -> this;
    };
  }
}
