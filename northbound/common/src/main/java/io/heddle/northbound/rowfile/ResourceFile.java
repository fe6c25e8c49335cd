package io.heddle.northbound.rowfile;

import io.heddle.v1.Resource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Resources in a JSON or YAML file, such as {@code - network: {name: web, subnets: [10.0.1.0/24]}}.
 */
public final class ResourceFile {
  private ResourceFile() {}

  /**
   * @param file empty for standard input
   */
  public static List<Resource> read(Optional<Path> file) throws RowFile.MalformedException {
    var called = file.map(Path::toString).orElse("standard input");
    try {
      return parse(
          called, file.isPresent() ? FileText.read(file.get()) : FileText.read(called, System.in));
    } catch (IOException e) {
      throw new RowFile.MalformedException("cannot read " + called + ": " + UnusableFile.why(e));
    }
  }

  /**
   * @param called the name of the text in messages
   */
  public static List<Resource> parse(String called, String text) throws RowFile.MalformedException {
    try {
      var resources = new ArrayList<Resource>();
      for (var value : Documents.read(text)) {
        if (!(value instanceof FileValue.Mapping mapping)) {
          throw new MessageReader.FaultException(
              "", "write a resource such as {network: {name: web}}", value.line());
        }
        var resource = Resource.newBuilder();
        MessageReader.read(mapping, resource, "");
        resources.add(resource.build());
      }
      return resources;
    } catch (SyntaxException | MessageReader.FaultException e) {
      throw new RowFile.MalformedException(called + ": " + e.getMessage());
    }
  }
}
