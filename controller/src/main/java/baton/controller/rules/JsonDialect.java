package baton.controller.rules;

import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * The JSON that Baton reads and writes: that of Jackson 2's defaults. Users' programs and stored
 * files depend on it. So does the log, because {@code apply} refuses a node's Extra that is not
 * JSON.
 */
public final class JsonDialect {
  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder().maxNestingDepth(1000).maxStringLength(20_000_000).build();

  private JsonDialect() {}

  /** The start of every mapper. Its failures are unchecked: catch {@code JacksonException}. */
  public static JsonMapper.Builder builder() {
    return JsonMapper.builder(
            JsonFactory.builderWithJackson2Defaults().streamReadConstraints(LIMITS).build())
        .configureForJackson2();
  }
}
