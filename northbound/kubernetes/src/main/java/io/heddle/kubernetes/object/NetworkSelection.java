package io.heddle.kubernetes.object;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/**
 * A further interface that a pod asks Multus for, in the annotation {@link Pod#NETWORKS}.
 *
 * @param definition its NetworkAttachmentDefinition
 */
public record NetworkSelection(ObjectId definition, String interfaceName, AddressWish wish) {
  /** The most further interfaces of one pod. */
  public static final int PER_POD = 32;

  private static final Pattern SHORT = Pattern.compile("(?:([^/@]*)/)?([^/@]*)(?:@([^/@]*))?");

  /** Reads a JSON list, or "[NAMESPACE/]NAME[@INTERFACE],…". Multus itself reports invalid ones. */
  public static List<NetworkSelection> parse(String annotation, String namespace) {
    var elements =
        annotation.startsWith("[")
            ? Fields.parse(annotation).list()
            : Splitter.on(',').splitToStream(annotation).map(NetworkSelection::element).toList();
    var all = new ArrayList<NetworkSelection>();
    for (var element : elements) {
      all.add(
          new NetworkSelection(
              new ObjectId(
                  ObjectKind.ATTACHMENT_DEFINITION,
                  element.at("namespace").text(namespace),
                  element.at("name").text()),
              element.at("interface").text("net" + (all.size() + 1)),
              AddressWish.read(element, namespace, "")));
    }
    return all;
  }

  /** Whether Linux accepts the name of an interface, and matches can quote it. */
  public static boolean isValidName(String name) {
    return name.length() <= 15 && name.matches("[!-~&&[^\"\\\\]]+");
  }

  private static Fields element(String text) {
    var parts = SHORT.matcher(text);
    IntFunction<String> part = group -> Objects.toString(parts.group(group), "").strip();
    return Fields.of(
        parts.matches()
            ? Map.of("namespace", part.apply(1), "name", part.apply(2), "interface", part.apply(3))
            : Map.of());
  }
}
