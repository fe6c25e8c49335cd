package io.heddle.kubernetes.api;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.std.StdDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Reads all JSON that the API server accepts. Users can put any value into a kind that keeps
 * unknown fields, and one unreadable object would fail the list of its whole kind.
 */
final class AnyJson extends StdDeserializer<Object> {
  /** No field that Heddle reads is nested deeper. */
  private static final int DEPTH = 50;

  private AnyJson() {
    super(Object.class);
  }

  static JsonMapper mapper() {
    var limits =
        StreamReadConstraints.builder()
            .maxNestingDepth(Integer.MAX_VALUE)
            .maxNameLength(Integer.MAX_VALUE)
            .build();
    return JsonMapper.builder(JsonFactory.builder().streamReadConstraints(limits).build())
        .addModule(new SimpleModule().addDeserializer(Object.class, new AnyJson()))
        .build();
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) {
    return read(parser, 0);
  }

  private static Object read(JsonParser parser, int depth) {
    if (depth > DEPTH) {
      parser.skipChildren();
      return "";
    }
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        var fields = new LinkedHashMap<String, Object>();
        for (var name = parser.nextName(); name != null; name = parser.nextName()) {
          parser.nextToken();
          fields.put(name, read(parser, depth + 1));
        }
        yield fields;
      }
      case START_ARRAY -> {
        var elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(read(parser, depth + 1));
        }
        yield elements;
      }
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      default -> parser.getValueAsString();
    };
  }
}
