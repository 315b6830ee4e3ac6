package baton.controller.web.login;

import java.util.List;

/**
 * The answer of {@code /api/v1/session}.
 *
 * @param mayRead whether the API serves this viewer, with or without a login
 * @param user the login name, or the uid if it has none; null without a login
 * @param uid null without a login
 * @param role {@code user}, {@code operator} or {@code administrator}; null without a login
 * @param expires when the token ends, in epoch seconds; null without a token
 * @param logins what this connection accepts: {@code token}, {@code jwt} and {@code oidc}
 * @param notice why the viewer is not logged in, if there is more to say than "log in"
 */
public record Session(
    boolean authenticated,
    boolean mayRead,
    String user,
    Long uid,
    String role,
    Long expires,
    List<String> logins,
    String notice) {}
