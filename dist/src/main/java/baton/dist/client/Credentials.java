package baton.dist.client;

import baton.controller.auth.request.RequestBinding;
import baton.controller.conf.AuthPlugins;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.conf.ClientConf;
import baton.protocol.type.Release;
import com.sun.security.auth.module.UnixSystem;
import java.util.Map;
import java.util.Optional;

/** Makes the {@code Authorization} header, anew for each attempt. */
@FunctionalInterface
interface Credentials {
  Optional<String> authorization(RequestBinding request) throws ApiFailure;

  /** Those of the cluster's AuthType, for the user of this process. */
  static Credentials of(ClientConf conf, Map<String, String> environment) throws ApiFailure {
    return switch (AuthPlugins.named(conf.authType(), Release.NEWEST).orElse(AuthPlugin.MUNGE)) {
      case MUNGE, JWT -> new MungeCredentials(AuthInfo.parse(conf.authInfo(), environment));
      case SLURM -> new SackCredentials(conf.clusterName(), environment);
      case NONE -> {
        UnixSystem self = new UnixSystem();
        yield request -> header(AuthPlugin.NONE, self.getUid() + ":" + self.getGid());
      }
    };
  }

  /** The token in BATON_TOKEN or SLURM_JWT. Without one, requests are anonymous. */
  static Credentials token(Map<String, String> environment) throws ApiFailure {
    for (String variable : new String[] {"BATON_TOKEN", "SLURM_JWT"}) {
      String token = environment.getOrDefault(variable, "").strip();
      if (!token.matches("[!-~]*")) {
        throw ApiFailure.misconfigured(variable + " must hold one token and nothing else.");
      }
      if (!token.isEmpty()) {
        return request -> header(AuthPlugin.JWT, token);
      }
    }
    return request -> Optional.empty();
  }

  static Optional<String> header(AuthPlugin plugin, String credential) {
    return Optional.of(RequestBinding.scheme(plugin) + " " + credential);
  }
}
