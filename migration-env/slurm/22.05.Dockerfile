# Slurm 22.05, as Debian packs it.
FROM debian:bookworm-slim
COPY install /tmp/install
RUN /tmp/install 22.05
# The baton command comes from Baton's image, and its Java needs the C library of Debian 13.
COPY newer-libc /tmp/newer-libc
RUN /tmp/newer-libc
ENTRYPOINT ["/scripts/machine"]
