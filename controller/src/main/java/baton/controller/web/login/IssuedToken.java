package baton.controller.web.login;

/**
 * The answer of {@code POST /api/v1/tokens}.
 *
 * @param sealedToken for {@link TokenEnvelope#open}
 * @param expires in epoch seconds
 * @param pageUrl where a browser can use the token; null if nowhere
 */
public record IssuedToken(String sealedToken, long expires, String pageUrl) {}
