package baton.controller.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.protocol.type.Bytes;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users' programs rely on, whatever the library's defaults are. */
final class ApiJsonTest {
  record Sample(String userName, long count, Double share) {}

  private static Sample read(String json) throws IOException {
    return ApiJson.read(Bytes.owning(json.getBytes(UTF_8)), Sample.class);
  }

  private static String written(Object value) {
    return new String(ApiJson.write(value).toByteArray(), UTF_8);
  }

  @Test
  void keysKeepTheirOrderAndNullIsLeftOut() {
    assertEquals(
        "{\"user_name\":\"a\",\"count\":1,\"share\":2.0}", written(new Sample("a", 1, 2.0)));
    assertEquals("{\"count\":0}", written(new Sample(null, 0, null)));
  }

  @Test
  void surrogatesAreEscaped() {
    assertEquals("{\"a\":\"ü\\uD83D\\uDE00\\uDCFF\"}", written(Map.of("a", "ü😀\udcff")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{\"count\": null}", "{\"newer\": 1}", "{} and more"})
  void whatIsMissingOrUnknownIsAccepted(String json) throws IOException {
    assertEquals(new Sample(null, 0, null), read(json));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "[]", "{", "{\"count\": \"x\"}", "{\"count\": 1e30}"})
  void aFaultIsACheckedException(String json) {
    assertThrows(IOException.class, () -> read(json));
  }
}
