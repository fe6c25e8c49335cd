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
   * @param path a file or directory; empty for standard input
   * @throws RowFile.MalformedException with the mistakes of all files
   */
  static FileChange read(Optional<Path> path, ResourceFile.Options options)
      throws RowFile.MalformedException {
    var faults = new ArrayList<String>();
    var files = new ArrayList<ResourceFile>();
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
          return new Plain(RowFile.of(called, values));
        }
        files.add(new ResourceFile(called, values, faults));
      }
    } catch (IOException e) {
      throw new RowFile.MalformedException("cannot read " + called + ": " + UnusableFile.why(e));
    }
    return new Declared(FileOwners.combine(files, options, faults));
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
    return this instanceof Declared declared
        ? new Declared(declared.change().toBuilder().setForce(force).build())
        : this;
  }
}
