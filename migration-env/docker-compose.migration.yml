# A cluster of Slurm, and Baton beside it: see README.md. SLURM_RELEASE is 22.05, 24.11 or 26.05. CONTROLLERS=3 goes with the
# profile `three`, and MIXED_RELEASE, which is another release, with the profile `mixed`.
version: "3.8"

x-slurm: &slurm
  image: migration-slurm:${SLURM_RELEASE:-22.05}
  init: true
  environment: &controllers
    CONTROLLERS: ${CONTROLLERS:-1}
    MIXED_RELEASE: ${MIXED_RELEASE:-}
  volumes:
    - munge:/munge
    - home:/home/alice
    - ${TRIAL_CONFIG:-./config}:/config:ro
    - ./jobs:/jobs:ro
    - ./scripts:/scripts:ro

x-baton: &baton
  image: baton
  init: true
  restart: on-failure
  environment: *controllers
  entrypoint: ["/scripts/baton", "controller"]
  volumes:
    - munge:/munge:ro
    - power:/power
    - state:/var/spool/slurmctld:ro
    - ${TRIAL_CONFIG:-./config}:/config:ro
    - ${TRIAL_CONFIG:-./config}/passwd:/etc/passwd:ro # a controller's host knows the users, as slurmctld's does
    - ${TRIAL_CONFIG:-./config}/group:/etc/group:ro
    - ./scripts:/scripts:ro

services:
  slurm-controller:
    <<: *slurm
    hostname: slurm-controller
    command: slurmctld
    depends_on: [baton-controller, slurmdbd]
    volumes:
      - munge:/munge
      - home:/home/alice
      - state:/var/spool/slurmctld
      - program:/opt/baton
      - ${TRIAL_CONFIG:-./config}:/config:ro
      - ./scripts:/scripts:ro
    healthcheck: &answers
      test: ["CMD-SHELL", "scontrol ping | grep -q UP"]
      interval: 5s
      start_period: 360s
    networks:
      migration-net:
        ipv4_address: 172.30.0.10

  slurm-node:
    <<: *slurm
    hostname: slurm-node
    command: slurmd
    depends_on: [slurm-controller]
    healthcheck: &node
      test: ["CMD-SHELL", "pgrep slurmd"]
      interval: 15s
      start_period: 360s
    networks:
      migration-net:
        ipv4_address: 172.30.0.11

  slurm-node-2:
    <<: *slurm
    hostname: slurm-node-2
    command: slurmd
    depends_on: [slurm-controller]
    healthcheck: *node
    networks:
      migration-net:
        ipv4_address: 172.30.0.12

  slurm-node-3:
    <<: *slurm
    image: migration-slurm:${MIXED_RELEASE:-24.11}
    build:
      context: slurm
      dockerfile: ${MIXED_RELEASE:-24.11}.Dockerfile
    hostname: slurm-node-3
    command: slurmd
    profiles: [mixed]
    healthcheck: *node
    networks:
      migration-net:
        ipv4_address: 172.30.0.13

  slurmdbd:
    <<: *slurm
    # The first service that needs an image must build it: docker-compose 1 would try to pull it for any other.
    build:
      context: slurm
      dockerfile: ${SLURM_RELEASE:-22.05}.Dockerfile
    hostname: slurmdbd
    command: slurmdbd
    restart: on-failure # until the database is there
    depends_on: [database]
    healthcheck:
      test: ["CMD-SHELL", "sacctmgr -n show cluster"]
      interval: 15s
      start_period: 360s
    networks:
      migration-net:
        ipv4_address: 172.30.0.15

  database:
    image: migration-database
    build: database
    networks:
      migration-net:
        ipv4_address: 172.30.0.16

  baton-controller:
    <<: *baton
    build:
      context: ..
      dockerfile: dist/Dockerfile
    hostname: baton-controller
    volumes:
      - program:/opt/baton
      - munge:/munge:ro
      - power:/power
      - state:/var/spool/slurmctld:ro
      - ${TRIAL_CONFIG:-./config}:/config:ro
      - ${TRIAL_CONFIG:-./config}/passwd:/etc/passwd:ro
      - ${TRIAL_CONFIG:-./config}/group:/etc/group:ro
      - ./scripts:/scripts:ro
    networks:
      migration-net:
        ipv4_address: 172.30.0.20

  baton-controller-2:
    <<: *baton
    hostname: baton-controller-2
    depends_on: [baton-controller] # which builds the image
    profiles: [three]
    networks:
      migration-net:
        ipv4_address: 172.30.0.21

  baton-controller-3:
    <<: *baton
    hostname: baton-controller-3
    depends_on: [baton-controller] # which builds the image
    profiles: [three]
    networks:
      migration-net:
        ipv4_address: 172.30.0.22

  baton-shadow:
    <<: *baton
    hostname: baton-shadow
    entrypoint: ["/scripts/baton", "shadow"]
    depends_on:
      slurm-controller:
        condition: service_healthy
    networks:
      migration-net:
        ipv4_address: 172.30.0.30

  prometheus:
    image: migration-prometheus
    build: prometheus
    profiles: [monitoring]
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["${TRIAL_CONFIG:-./config}:/config:ro"]
    networks:
      migration-net:
        ipv4_address: 172.30.0.40

  test-runner:
    <<: *slurm
    hostname: test-runner
    command: client
    depends_on: [slurm-controller]
    volumes:
      - munge:/munge
      - home:/home/alice
      - power:/power
      - results:/results
      - ${TRIAL_CONFIG:-./config}:/config:ro
      - ./jobs:/jobs:ro
      - ./scripts:/scripts:ro
    healthcheck: *answers
    networks:
      migration-net:
        ipv4_address: 172.30.0.100

networks:
  migration-net:
    ipam:
      config: [{subnet: 172.30.0.0/16}]

volumes: {munge: {}, home: {}, power: {}, program: {}, results: {}, state: {}}
