package io.heddle.console;

import com.google.protobuf.Message;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.SortedRows;
import java.util.List;
import org.apache.karaf.shell.api.action.lifecycle.Reference;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.CommandLine;
import org.apache.karaf.shell.api.console.Completer;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.completers.StringsCompleter;
import org.osgi.framework.BundleContext;

/** Completes names of rows of the kind in the previous argument. */
@Service
public final class NameCompleter implements Completer {
  @Reference private BundleContext context;

  @Override
  public int complete(Session session, CommandLine line, List<String> candidates) {
    int place = line.getCursorArgumentIndex();
    if (place < 1) {
      return -1;
    }
    return Schema.rows()
        .kind(line.getArguments()[place - 1])
        .map(kind -> complete(context, kind.type(), session, line, candidates))
        .orElse(-1);
  }

  /** Completes the name of a row of this kind, like {@link Completer#complete}. */
  static int complete(
      BundleContext context,
      Class<? extends Message> kind,
      Session session,
      CommandLine line,
      List<String> candidates) {
    return ServiceLookup.find(context, Store.class)
        .map(store -> SortedRows.of(store.snapshot(), kind).stream().map(Row::name).toList())
        .map(names -> new StringsCompleter(names).complete(session, line, candidates))
        .orElse(-1);
  }
}
