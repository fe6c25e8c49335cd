package io.heddle.northbound.view;

import io.heddle.model.store.AuditQuery;
import io.heddle.v1.AuditRecord;
import java.util.List;

/** The command {@code audit}: commits and their callers. */
public record AuditView(List<AuditRecord> commits) {
  public String text() {
    var table = new TextTable("REVISION", "TIME", "WHO", "ENDPOINT", "FROM", "MEMBER", "CHANGES");
    commits.forEach(commit -> table.add(AuditQuery.words(commit)));
    return table.textUnlessEmpty();
  }
}
