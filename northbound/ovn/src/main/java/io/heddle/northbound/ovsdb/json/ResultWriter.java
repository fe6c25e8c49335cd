package io.heddle.northbound.ovsdb.json;

import com.google.common.collect.Iterators;
import com.google.gson.JsonElement;
import com.google.gson.stream.JsonWriter;
import io.heddle.model.relation.OperationResult;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;

/**
 * Writes the results of a transaction as JSON. Selected rows become text only when they are sent.
 */
public final class ResultWriter {
  private ResultWriter() {}

  /**
   * The answer to a request.
   *
   * @param written runs when the last piece is built
   */
  public static Iterator<byte[]> answer(
      JsonElement id, List<OperationResult> results, Runnable written) {
    Chunks.Part head =
        to -> {
          to.beginObject().name("id");
          Json.write(id, to, false);
          to.name("error").nullValue().name("result").beginArray();
        };
    Chunks.Part tail =
        to -> {
          to.endArray().endObject();
          written.run();
        };
    var parts = Iterators.transform(results.iterator(), ResultWriter::parts);
    return new Chunks(
        Iterators.concat(
            Iterators.singletonIterator(head),
            Iterators.concat(parts),
            Iterators.singletonIterator(tail)));
  }

  private static Iterator<Chunks.Part> parts(OperationResult result) {
    if (!(result instanceof OperationResult.Selected selected)) {
      return Iterators.singletonIterator(to -> write(result, to));
    }
    return Iterators.concat(
        Iterators.singletonIterator(to -> to.beginObject().name("rows").beginArray()),
        Iterators.transform(
            selected.rows().iterator(), row -> to -> new OperationWriter(to).row(row)),
        Iterators.singletonIterator(to -> to.endArray().endObject()));
  }

  private static void write(OperationResult result, JsonWriter to) throws IOException {
    if (result instanceof OperationResult.Failed failed) {
      Json.write(OvsdbErrorException.json(failed.error()), to, false);
    } else if (result instanceof OperationResult.Skipped) {
      to.nullValue();
    } else {
      to.beginObject();
      if (result instanceof OperationResult.Inserted inserted) {
        to.name("uuid");
        new DatumWriter(to).uuid(inserted.uuid());
      } else if (result instanceof OperationResult.Counted counted) {
        to.name("count").value(counted.rows());
      }
      to.endObject();
    }
  }
}
