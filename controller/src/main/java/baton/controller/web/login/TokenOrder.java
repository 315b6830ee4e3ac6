package baton.controller.web.login;

/**
 * The body of {@code POST /api/v1/tokens}.
 *
 * @param publicKey {@link TokenEnvelope#publicKey}
 * @param lifespan in seconds; null for the default
 */
public record TokenOrder(String publicKey, Long lifespan) {}
