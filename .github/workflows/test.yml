name: test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # Debian 12 has neither tool.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Maven 3.10
        run: bin/tools/fetch-maven "$RUNNER_TEMP/maven"
      # The tests need Debian 12's Slurm, namespaces, and a Docker engine of their own. A job with `container:` would get the runner's
      # engine, which does not see the container's files.
      - name: bin/test on Debian 12
        run: >-
          docker run --rm --init --privileged --volume /var/lib/docker --volume "$PWD:/baton"
          --volume "$JAVA_HOME:/opt/jdk:ro" --volume "$RUNNER_TEMP/maven:/opt/maven:ro" --env JAVA_HOME=/opt/jdk
          --env PATH=/opt/maven/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
          debian:bookworm /baton/.ci/run
