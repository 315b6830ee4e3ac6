package baton.controller.rpc.cluster;

import baton.controller.auth.JwtAuthenticator;
import baton.controller.auth.JwtSettings;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.access.Permission;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.TokenRequest;
import baton.protocol.message.TokenResponse;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code scontrol token}.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/proc_req.c.
 */
public final class TokenHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(TokenHandlers.class);
  private static final Duration DEFAULT_LIFESPAN = Duration.ofMinutes(30);

  private final RpcContext context;
  private final JwtAuthenticator tokens;

  public TokenHandlers(RpcContext context, JwtAuthenticator tokens) {
    this.context = context;
    this.tokens = tokens;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_AUTH_TOKEN, this::token);
  }

  private CompletionStage<Answer> token(Request request) {
    JwtSettings settings = tokens.settings();
    String named = ((TokenRequest) request.body()).userName();
    boolean privileged = context.access(request).may(Permission.CREATE_ANY_TOKEN);
    if (settings.isCreationDisabled() && !privileged) {
      return refuse(SlurmError.ESLURM_ACCESS_DENIED);
    }
    if (!settings.isEnabled() && !Behaviour.TOKENS_MAY_BE_EMPTY.in(request.release())) {
      return refuse(SlurmError.ESLURM_PLUGIN_NOT_LOADED);
    }
    if (named != null && privileged) {
      return issue(request, named, settings, privileged);
    }
    return context
        .identities()
        .of(request.caller().uid(), request.caller().gid())
        .thenCompose(caller ->
            caller
                .map(Identities.Identity::name)
                .filter(own -> named == null || named.equals(own))
                .map(own -> issue(request, own, settings, privileged))
                .orElseGet(() -> refuse(SlurmError.ESLURM_USER_ID_MISSING)));
  }

  private CompletionStage<Answer> issue(
      Request request, String user, JwtSettings settings, boolean privileged) {
    long seconds = ((TokenRequest) request.body()).lifespan();
    Optional<Duration> limit = settings.maxLifespan();
    Duration lifespan =
        seconds != 0
            ? Duration.ofSeconds(seconds)
            : limit.filter(most -> most.compareTo(DEFAULT_LIFESPAN) < 0).orElse(DEFAULT_LIFESPAN);
    // slurmctld reads the number as signed, so these are negative lifespans
    if (seconds > Integer.MAX_VALUE) {
      return Replies.now(noToken(request));
    }
    if (!privileged && limit.filter(most -> lifespan.compareTo(most) > 0).isPresent()) {
      return refuse(SlurmError.ESLURM_INVALID_TIME_LIMIT);
    }
    if (!settings.isEnabled()) {
      return Replies.now(noToken(request));
    }
    return tokens
        .issue(user, lifespan)
        .thenApply(token -> {
          if (token.isEmpty()) {
            return noToken(request);
          }
          LOG.info(
              "uid {} got a token for {}, valid for {} s",
              request.caller().uid(),
              user,
              lifespan.toSeconds());
          return answer(token.get());
        });
  }

  private static Answer noToken(Request request) {
    return Behaviour.TOKENS_MAY_BE_EMPTY.in(request.release())
        ? answer(null)
        : Answer.returnCode(SlurmError.ESLURM_AUTH_UNABLE_TO_GENERATE_TOKEN);
  }

  private static Answer answer(String token) {
    return Answer.of(MessageType.RESPONSE_AUTH_TOKEN, TokenResponse.builder().token(token).build());
  }

  private static CompletionStage<Answer> refuse(SlurmError error) {
    return Replies.now(Answer.returnCode(error));
  }
}
