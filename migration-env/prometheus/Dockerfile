FROM debian:bookworm-slim
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends prometheus \
 && rm -rf /var/lib/apt/lists/* \
 && install -d -o prometheus -g prometheus /var/lib/prometheus
USER prometheus
HEALTHCHECK --interval=5s --timeout=3s CMD ["promtool", "query", "instant", "http://127.0.0.1:9090", "up"]
ENTRYPOINT ["prometheus", "--config.file=/config/prometheus.yml", "--storage.tsdb.path=/var/lib/prometheus", \
  "--web.console.templates=/config/consoles"]
