package baton.controller.dispatch.jobcomp.mysql;

import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.MysqlColumn;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The table as one release has it. Its statements contain only names from {@link MysqlColumn}. */
public final class JobCompTable {
  private static final String NAME = "jobcomp_table";

  /** Less than the next leader waits for an answer. */
  private static final String ABANDONED_AFTER_SECONDS = "20";

  private final List<MysqlColumn> columns;

  public JobCompTable(List<MysqlColumn> columns) {
    this.columns = columns;
  }

  /** Creates the table, or adds the columns that an older release's lacks. Drops nothing. */
  public void prepare(Connection database) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.execute(
          "create table if not exists %s (%s, primary key (%s)) engine='innodb'"
              .formatted(
                  NAME,
                  list(columns, JobCompTable::declared),
                  list(MysqlColumn.KEY, JobCompTable::quoted)));
      Set<String> present = new HashSet<>();
      try (ResultSet rows = statement.executeQuery("show columns from " + NAME)) {
        while (rows.next()) {
          present.add(rows.getString(1).toLowerCase(Locale.ROOT));
        }
      }
      List<MysqlColumn> missing =
          columns.stream().filter(column -> !present.contains(column.sqlName())).toList();
      if (!missing.isEmpty()) {
        statement.execute("alter table " + NAME + " " + list(missing, c -> "add " + declared(c)));
      }
    }
    database.commit();
  }

  /** Writes all rows in one transaction. Writing them again changes nothing. */
  public void write(Connection database, List<CompletedJob> records) throws SQLException {
    String upsert =
        "insert into %s (%s) values (%s) on duplicate key update %s"
            .formatted(
                NAME,
                list(columns, JobCompTable::quoted),
                list(columns, column -> "?"),
                list(columns, column -> quoted(column) + "=values(" + quoted(column) + ")"));
    // A leader that freezes or loses power here keeps the rows locked that its successor writes
    // first, until the server ends its session: by default after hours.
    limitSilence(database, ABANDONED_AFTER_SECONDS);
    try (PreparedStatement statement = database.prepareStatement(upsert)) {
      // Row by row: a socket's timeout does not end a large write that the server does not read.
      for (CompletedJob record : records) {
        for (int i = 0; i < columns.size(); i++) {
          statement.setObject(i + 1, wellFormed(columns.get(i).valueOf(record)));
        }
        statement.executeUpdate();
      }
    }
    database.commit();
    limitSilence(database, "default");
  }

  private static void limitSilence(Connection database, String seconds) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.execute("set session wait_timeout=" + seconds);
    }
  }

  /** A byte that is not UTF-8 becomes a question mark, as the server would store it. */
  private static Object wellFormed(Object value) {
    return value instanceof String text
        ? new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8)
        : value;
  }

  private static String list(List<MysqlColumn> columns, Function<MysqlColumn, String> text) {
    return columns.stream().map(text).collect(Collectors.joining(", "));
  }

  private static String declared(MysqlColumn column) {
    return quoted(column) + " " + column.definition();
  }

  private static String quoted(MysqlColumn column) {
    return "`" + column.sqlName() + "`";
  }
}
