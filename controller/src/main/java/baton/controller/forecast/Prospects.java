package baton.controller.forecast;

import baton.controller.fault.Failure;
import java.util.List;

/**
 * What lies ahead of a waiting job.
 *
 * @param forecast its start if nobody changes it
 * @param suggestions at most one of each kind, the earliest start first
 * @param failures what threw, for the caller's quarantine
 */
public record Prospects(Forecast forecast, List<Suggestion> suggestions, List<Failure> failures) {
  public Prospects {
    suggestions = List.copyOf(suggestions);
    failures = List.copyOf(failures);
  }
}
