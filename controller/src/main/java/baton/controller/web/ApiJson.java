package baton.controller.web;

import baton.controller.http.HttpAnswer;
import baton.controller.rules.JsonDialect;
import baton.protocol.type.Bytes;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;

/**
 * The API's JSON, mapped from and to records. Keys are in snake case, and null values are left out.
 * Unknown keys are ignored, so that a command can talk to a newer controller.
 */
public final class ApiJson {
  private static final ObjectMapper MAPPER =
      JsonDialect.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .changeDefaultPropertyInclusion(any ->
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private ApiJson() {}

  public static Bytes write(Object value) {
    try {
      return Bytes.owning(MAPPER.writeValueAsBytes(value));
    } catch (JacksonException e) {
      throw new IllegalArgumentException(value.getClass() + " has no JSON form", e);
    }
  }

  /**
   * Parses a value.
   *
   * @throws IOException if the text is not JSON of that type
   */
  public static <T> T read(Bytes json, Class<T> type) throws IOException {
    T value;
    try {
      value = MAPPER.readValue(json.toByteArray(), type);
    } catch (JacksonException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
    if (value == null) {
      throw new IOException("expected an object, but found null");
    }
    return value;
  }

  public static HttpAnswer answer(Object value) {
    return answer(HttpAnswer.OK, value);
  }

  public static HttpAnswer answer(int status, Object value) {
    return HttpAnswer.of(status, "application/json", write(value))
        .withHeader("Cache-Control", "no-store");
  }
}
