package baton.controller.web.jobs;

import baton.controller.http.HttpAnswer;
import baton.protocol.type.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Rows as CSV (RFC 4180), with the JSON's keys as the header. */
final class JobsCsv {
  /** A spreadsheet would run such a cell as a formula, even in quotes. */
  private static final Pattern FORMULA = Pattern.compile("^[\\s\\p{Cntrl}]*[=+\\-@＝＋－＠]|^[\t\r\n]");

  /** Some locales split at a semicolon or a tab, and read a cell from what follows. */
  private static final Pattern INNER_FORMULA = Pattern.compile("([;\t\r\n])(?=[\" ]*[=+\\-@])");

  private record Column(String name, Function<JobRow, Object> value) {}

  private static final List<Column> COLUMNS =
      List.of(
          new Column("id", JobRow::id),
          new Column("name", JobRow::name),
          new Column("user", JobRow::user),
          new Column("account", JobRow::account),
          new Column("partition", JobRow::partition),
          new Column("qos", JobRow::qos),
          new Column("state", JobRow::state),
          new Column("reason", JobRow::reason),
          new Column("priority", JobRow::priority),
          new Column("nodes", JobRow::nodes),
          new Column("cpus", JobRow::cpus),
          new Column("memory_mib", JobRow::memoryMib),
          new Column("gres", JobRow::gres),
          new Column("node_list", JobRow::nodeList),
          new Column("submit_time", JobRow::submitTime),
          new Column("start_time", JobRow::startTime),
          new Column("expected_start", JobRow::expectedStart),
          new Column("end_time", JobRow::endTime),
          new Column("elapsed_seconds", JobRow::elapsedSeconds),
          new Column("time_limit_seconds", JobRow::timeLimitSeconds),
          new Column("exit_code", JobRow::exitCode),
          new Column("signal", JobRow::signal),
          new Column("tasks", JobsCsv::tasks));

  private JobsCsv() {}

  static HttpAnswer answer(JobPage page) {
    StringBuilder text = new StringBuilder(line(Column::name));
    page.jobs().forEach(row -> text.append(line(column -> cell(column.value().apply(row)))));
    Bytes body = Bytes.owning(text.toString().getBytes(StandardCharsets.UTF_8));
    return HttpAnswer.of("text/csv; charset=utf-8", body)
        .withHeader("Content-Disposition", "attachment; filename=\"jobs.csv\"")
        .withHeader("X-Total-Count", Integer.toString(page.total()))
        .withHeader("Cache-Control", "no-store");
  }

  private static String line(Function<Column, String> cell) {
    return COLUMNS.stream().map(cell).collect(Collectors.joining(",", "", "\r\n"));
  }

  static String cell(Object value) {
    if (!(value instanceof String text)) {
      return value == null ? "" : value.toString();
    }
    String prefix = FORMULA.matcher(text).find() ? "'" : "";
    return '"' + prefix + INNER_FORMULA.matcher(text).replaceAll("$1'").replace("\"", "\"\"") + '"';
  }

  private static String tasks(JobRow row) {
    return row.tasks() == null
        ? null
        : row.tasks().entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
  }
}
