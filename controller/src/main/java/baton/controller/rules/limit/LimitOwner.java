package baton.controller.rules.limit;

import baton.controller.model.Association;
import baton.controller.model.Qos;

/**
 * A QOS or association, as the output of a job names it when one of its limits ends that job.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
 */
record LimitOwner(String name, String wallLimit) {

  static LimitOwner of(Qos qos) {
    return new LimitOwner("QOS " + qos.name() + "'s", "group wall limit of");
  }

  static LimitOwner of(Association one) {
    String name =
        "association (acc=%s/user=%s/part=%s)"
            .formatted(one.account(), orNull(one.user()), orNull(one.partition()));
    return new LimitOwner(name, "group wall limit");
  }

  private static Object orNull(Object value) {
    return value == null ? "(null)" : value;
  }

  String groupWallSpent(long limit, long used) {
    return spent(wallLimit, limit, used);
  }

  String groupMinutesSpent(String tres, long limit, long used) {
    return spent("group max TRES(" + tres + ") minutes of", limit, used);
  }

  String jobMinutesSpent(String tres, long limit, long used) {
    return spent("max TRES(" + tres + ") minutes of", limit, used);
  }

  private String spent(String kind, long limit, long used) {
    return "Job is at or exceeds " + name + " " + kind + " " + limit + " with " + used;
  }
}
