package baton.controller.http;

import io.netty.handler.codec.DefaultHeaders.NameValidator;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;

/**
 * Fails a request with too many headers while it is read. Netty limits only their text, and short
 * ones take thirty times that in memory.
 */
record CountedHeaders(DefaultHttpHeadersFactory plain) implements HttpHeadersFactory {
  private static final int TOO_MANY = 128;

  @Override
  public HttpHeaders newHeaders() {
    return plain
        .withNameValidator(
            new NameValidator<>() {
              private int count;

              @Override
              public void validateName(CharSequence name) {
                // Only once: Netty adds a header of its own to the failed request.
                if (++count == TOO_MANY) {
                  throw new IllegalArgumentException("too many headers");
                }
                plain.getNameValidator().validateName(name);
              }
            })
        .newHeaders();
  }

  @Override
  public HttpHeaders newEmptyHeaders() {
    return plain.newEmptyHeaders();
  }
}
