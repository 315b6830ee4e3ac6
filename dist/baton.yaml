# Settings of the baton service, in addition to slurm.conf. Each key is an option of `baton controller`: see baton-controller(1).

# Data directory for the job queue. Use a local disk.
data: /var/lib/baton

# Stay in standby until the takeover from slurmctld. Set to false for a new cluster.
standby: true

# For high availability, use the same list on each host. Without it, this controller starts a group that others can join.
#peers:
#  a: ctl1:6900
#  b: ctl2:6900
#  c: ctl3:6900

# Address for health checks and Prometheus metrics.
http: 127.0.0.1:8080
