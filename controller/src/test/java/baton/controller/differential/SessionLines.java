package baton.controller.differential;

import java.util.List;

/**
 * The lines of a session that may make a row of differences.md apply to one field.
 *
 * @param own those about the field's job, or about no job
 * @param all also those about other jobs
 */
public record SessionLines(List<String> own, List<String> all) {
  static SessionLines of(String command) {
    return new SessionLines(List.of(command), List.of(command));
  }
}
