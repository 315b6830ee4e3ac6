# Prometheus configuration for Baton. List your controllers, with the port of `http:` in baton.yaml.
# Every figure of the cluster is stored once, however many controllers there are.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # For Baton's dashboards and alerts.
  - job_name: baton
    static_configs: &controllers
      - targets: ["ctl1:8080", "ctl2:8080", "ctl3:8080"]

  # For dashboards that were made for an exporter. Choose the path of that exporter.
  - job_name: slurm
    metrics_path: /metrics/vpenso
    params: {only: [leader]}
    static_configs: *controllers
    # Keeps each series the same when another controller becomes the leader.
    metric_relabel_configs:
      - {target_label: instance, replacement: cluster}
