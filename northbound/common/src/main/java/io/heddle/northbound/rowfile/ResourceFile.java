package io.heddle.northbound.rowfile;

import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.FileValue.Scalar;
import io.heddle.northbound.rowfile.FileValue.Sequence;
import io.heddle.northbound.rowfile.FileValue.Style;
import io.heddle.northbound.rowfile.MessageReader.FaultException;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceChange.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Resources in a JSON or YAML file, such as {@code - network: {name: web, subnets: [10.0.1.0/24]}}.
 * An entry without a resource describes the file: {@code owner}, {@code prune}, and the lists
 * {@code resources} and {@code absent}.
 */
public final class ResourceFile {
  private static final Set<String> OF_FILE = Set.of("owner", "prune", "resources", "absent");

  /** Fields that take a list, and whose messages have commas instead. */
  private static final Set<String> LISTS = Set.of("rule.target", "rule.ports", "rule.from", "rule.to", "guard.ports");

  /** Lists that {@code []} empties. */
  private static final Set<String> EMPTIED =
      Set.of(
          "network.dns",
          "network.routed",
          "group.ports",
          "service.backends",
          "network.sharedwith",
          "port.sharedwith",
          "group.sharedwith", "uplink.sharedwith", "network.pool", "network.peers", "port.furtheraddresses", "port.virtualips", "group.addresses");

  /** Fields that must not be empty, because leaving them out can widen access. */
  private static final Set<String> WIDENING =
      Set.of(
          "rule.target",
          "rule.protocol",
          "rule.ports",
          "rule.from",
          "rule.to",
          "group.ports", "group.addresses", "floating.port", "network.vlan", "network.withrouter", "guard.protocol", "guard.ports", "guard.via", "service.address");

  /** The same with an owner: pruning would reset them to the untagged network, TCP or IPv4. */
  private static final Set<String> RESET =
      Set.of("uplink.vlan", "service.protocol", "service.ipv6", "floating.ipv6", "network.dhcp", "port.egresskbps", "port.ingresskbps", "rule.log");

  private final String called;
  private final List<FileValue> resources = new ArrayList<>();
  private final List<FileValue> absent = new ArrayList<>();
  private final ResourceChange.Builder change = ResourceChange.newBuilder();
  private boolean listsResources;

  private ResourceFile(String called) {
    this.called = called;
  }

  /**
   * The options of {@code declare}.
   *
   * @param absent whether the resources are removed
   */
  public record Options(Optional<String> owner, boolean prune, boolean absent, boolean takeOver) {
    public static final Options NONE = new Options(Optional.empty(), false, false, false);
  }

  /**
   * @param file empty for standard input
   */
  public static ResourceChange read(Optional<Path> file, Options options)
      throws RowFile.MalformedException {
    var called = file.map(Path::toString).orElse("standard input");
    try {
      var text = file.isPresent() ? FileText.read(file.get()) : FileText.read(called, System.in);
      return new ResourceFile(called).entries(text).change(options);
    } catch (IOException e) {
      throw new RowFile.MalformedException("cannot read " + called + ": " + UnusableFile.why(e));
    }
  }

  /**
   * @param called the name of the text in messages
   */
  public static ResourceChange parse(String called, String text, Options options)
      throws RowFile.MalformedException {
    return new ResourceFile(called).entries(text).change(options);
  }

  private ResourceChange change(Options options) throws RowFile.MalformedException {
    if (options.owner.isPresent()) {
      var owner = options.owner.get().strip();
      if (owner.isEmpty()) {
        throw new RowFile.MalformedException("--owner is empty");
      } else if (!change.getOwner().isEmpty() && !change.getOwner().equals(owner)) {
        throw malformed("names the owner \"" + change.getOwner() + "\"; leave out --owner");
      }
      change.setOwner(owner);
    }
    if (options.prune && options.absent) {
      throw new RowFile.MalformedException("give --prune or --absent, not both");
    }
    change
        .setTakeOver(options.takeOver)
        .setPrune(options.prune || (change.getPrune() && !options.absent));
    if (change.getPrune() && change.getOwner().isEmpty()) {
      throw malformed(
          "pruning needs an owner; add the line \"owner: NAME\", with a name that no other file uses");
    }
    readResources(options.absent);
    if (change.getPrune() && change.getResourcesCount() == 0 && !listsResources) {
      throw malformed("has no resources; to delete all of its owner, write \"resources: []\"");
    }
    if (options.absent) {
      change.addAllAbsent(change.getResourcesList()).clearResources();
    }
    return change.setAction(Action.DECLARE).build();
  }

  /** Needs the owner, which may come at the end of the file or from an option. */
  private void readResources(boolean removed) throws RowFile.MalformedException {
    try {
      for (var value : resources) {
        change.addResources(resource(value, removed));
      }
      for (var value : absent) {
        change.addAbsent(resource(value, true));
      }
    } catch (FaultException e) {
      throw malformed(e.getMessage());
    }
  }

  private RowFile.MalformedException malformed(String fault) {
    return new RowFile.MalformedException(called + ": " + fault);
  }

  private ResourceFile entries(String text) throws RowFile.MalformedException {
    try {
      for (var value : Documents.read(text)) {
        if (value instanceof Mapping mapping
            && !mapping.fields().isEmpty()
            && mapping.fields().keySet().stream()
                .map(KindNames::plain)
                .allMatch(OF_FILE::contains)) {
          describe(mapping);
        } else {
          resources.add(value);
        }
      }
      return this;
    } catch (SyntaxException | FaultException e) {
      throw malformed(e.getMessage());
    }
  }

  private void describe(Mapping mapping) throws FaultException {
    for (var entry : mapping.fields().entrySet()) {
      var name = KindNames.plain(entry.getKey());
      var value = entry.getValue();
      if (name.equals("resources") || name.equals("absent")) {
        if (!(value instanceof Sequence list)) {
          throw new FaultException(name, "must be a list, such as []", value.line());
        }
        listsResources |= name.equals("resources");
        (name.equals("absent") ? absent : resources).addAll(list.elements());
        continue;
      }
      var former = change.getOwner();
      refuseEmpty(name, value);
      MessageReader.read(new Mapping(Map.of(name, value), mapping.line()), change, "");
      change.setOwner(change.getOwner().strip());
      if (!former.isEmpty() && !former.equals(change.getOwner())) {
        throw new FaultException(
            name, "the file has the owner " + former + " already", value.line());
      }
    }
  }

  private Resource resource(FileValue value, boolean removed)
      throws FaultException, RowFile.MalformedException {
    if (!(value instanceof Mapping mapping)) {
      throw new FaultException("", "write a resource such as {network: {name: web}}", value.line());
    }
    var source = called + " line " + mapping.line();
    var subject = "";
    boolean owned = !change.getOwner().isEmpty() || RowFields.text(mapping, "owner").isPresent();
    try {
      var completed = new Mapping(mapping.line());
      for (var entry : mapping.fields().entrySet()) {
        var kind = KindNames.plain(entry.getKey());
        if (entry.getValue() instanceof Mapping fields) {
          subject = " (" + (kind + " " + name(fields)).strip() + ")";
          completed.fields().put(entry.getKey(), fields(kind, fields, owned, removed));
        } else {
          refuseEmpty(entry.getKey(), entry.getValue());
          completed.fields().put(entry.getKey(), entry.getValue());
        }
      }
      var resource = Resource.newBuilder();
      MessageReader.read(completed, resource, "");
      return resource.setSource(source.strip()).build();
    } catch (FaultException e) {
      throw new RowFile.MalformedException(source + subject + ": " + e.getMessage());
    }
  }

  private static String name(Mapping fields) {
    return Stream.of("name", "target", "port")
        .flatMap(key -> RowFields.text(fields, key).stream())
        .findFirst()
        .orElse("");
  }

  /** A template writes an empty value for an unset variable. That must not widen access. */
  private static Mapping fields(String kind, Mapping given, boolean owned, boolean removed)
      throws FaultException {
    var fields = new Mapping(given.line());
    for (var entry : given.fields().entrySet()) {
      var name = KindNames.plain(entry.getKey());
      var field = kind + "." + name;
      var path = kind + "." + entry.getKey();
      var value = entry.getValue();
      if (LISTS.contains(field) && value instanceof Sequence list) { value = joined(path, list); }
 else if (field.equals("network.records") && value instanceof Mapping records) { value = records(path, records); }
 else if (field.equals("network.routes") && value instanceof Sequence && isEmpty(value)) { value = new Sequence(List.of(new Mapping(value.line())), value.line()); } else if (EMPTIED.contains(field) && value instanceof Sequence && isEmpty(value)) {
        value = none(value.line());
      } else if (WIDENING.contains(field)
          || (owned && RESET.contains(field))
          // The removal would take the port of any network.
          || (removed && field.equals("port.network"))) {
        refuseEmpty(path, value);
      } else if (field.equals("network.uplink") && isEmpty(value)) {
        // Messages cannot tell an empty text from none. No outside addresses mean no uplink.
        fields.fields().putIfAbsent("outside", none(value.line()));
      }
      if (!field.equals("network.outside") || !isEmpty(value)) {
        fields.fields().put(entry.getKey(), value);
      }
    }
    return fields;
  }

  /** A name may have a list of addresses. In messages, an empty name removes all records. */
  private static Mapping records(String path, Mapping given) throws FaultException {
    var records = new Mapping(given.line());
    for (var entry : given.fields().entrySet()) {
      var place = path + ":" + entry.getKey();
      refuseEmpty(place, entry.getValue());
      records.fields().put(entry.getKey(), entry.getValue() instanceof Sequence list ? joined(place, list) : entry.getValue());
    }
    if (records.fields().isEmpty()) { records.fields().put("", new Scalar("", Style.QUOTED, given.line())); }
    return records;
  }

  /** In messages, one empty text empties a list. */
  private static Sequence none(int line) {
    return new Sequence(List.of(new Scalar("", Style.QUOTED, line)), line);
  }

  private static boolean isEmpty(FileValue value) {
    return value instanceof Sequence list
        ? list.elements().isEmpty()
        : value instanceof Scalar scalar
            && (scalar.style() == Style.ABSENT
                || scalar.text().isBlank()
                || MessageReader.isNull(scalar));
  }

  private static Scalar joined(String path, Sequence list) throws FaultException {
    refuseEmpty(path, list);
    var texts = new ArrayList<String>();
    for (var element : list.elements()) {
      if (!(element instanceof Scalar scalar)) {
        throw new FaultException(path, "the list must have single values", element.line());
      }
      texts.add(scalar.text());
    }
    return new Scalar(String.join(",", texts), Style.QUOTED, list.line());
  }

  private static void refuseEmpty(String path, FileValue value) throws FaultException {
    if (isEmpty(value)) {
      throw new FaultException(
          path, "is empty; give a value, or leave the field out", value.line());
    } else if (value instanceof Sequence list) {
      for (var element : list.elements()) {
        refuseEmpty(path, element);
      }
    }
  }
}
