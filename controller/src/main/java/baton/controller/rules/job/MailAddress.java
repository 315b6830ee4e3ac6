package baton.controller.rules.job;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.rules.setting.Settings;

/** Who gets the mail about a job: whom it names, or else its owner in the cluster's MailDomain. */
public final class MailAddress {
  private MailAddress() {}

  public static String of(ClusterConfig config, JobRequest request) {
    if (request.mailUser() != null && !request.mailUser().isEmpty()) {
      return request.mailUser();
    }
    String user =
        request.userName() == null ? String.valueOf(request.userId().value()) : request.userName();
    String domain = Settings.MAIL_DOMAIN.in(config);
    return domain.isEmpty() ? user : user + "@" + domain;
  }
}
