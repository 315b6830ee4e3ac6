# Baton's image: a Java runtime with what Baton needs of it, and munged. What was built in dist/target is used,
# else it is built here. From the top of the repository: bin/package image
FROM debian:trixie-slim AS runtime
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends openjdk-25-jdk-headless
COPY dist/java /java
RUN /java/make-runtime /opt/baton/runtime

FROM runtime AS build
COPY . /src
RUN [ -d /src/dist/target/baton/lib ] || { \
      apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends maven \
      && /src/bin/tools/fetch-maven /opt/maven \
      && cd /src && /opt/maven/bin/mvn -B -q -ntp -P fast -DskipTests package; }
# Only bin/package puts the list of classes there, with the licences and the SBOM.
RUN cp -r /src/dist/target/baton/. /src/dist/src/main/bin /opt/baton \
 && rm -rf /opt/baton/classes.jsa /opt/baton/man \
 && if [ -e /opt/baton/classes.list ]; then /opt/baton/bin/make-class-archive; fi

FROM debian:trixie-slim
# The number that Debian's Slurm has for its user; munge's is known to image-entry.
RUN groupadd -g 64030 slurm && useradd -u 64030 -g slurm -d /var/lib/slurm -s /usr/sbin/nologin slurm \
 && groupadd -g 64031 munge && useradd -u 64031 -g munge -d /nonexistent -s /usr/sbin/nologin munge \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends curl munge \
 && rm -rf /var/lib/apt/lists/* /etc/munge/munge.key \
 && chmod 755 /etc/munge \
 && install -d -o slurm -g slurm -m 700 /var/lib/baton \
 && install -d -o slurm -g slurm -m 755 /var/lib/slurm /run/munge /var/log/munge /var/lib/munge
COPY --from=build /opt/baton /opt/baton
RUN ln -s /opt/baton/bin/baton /usr/local/bin/baton
COPY dist/src/main/bin/image-entry /usr/local/bin/
VOLUME /var/lib/baton
EXPOSE 6817 6900 8080
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s CMD curl -fs http://127.0.0.1:8080/healthz || exit 1
ENTRYPOINT ["image-entry"]
CMD ["controller", "--data", "/var/lib/baton", "--http", "0.0.0.0:8080"]
