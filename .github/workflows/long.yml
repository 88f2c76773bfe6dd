# The runs in .ci/long.sh that are too slow for every change. Each run is a separate job, so one failure cannot hide another.
# "samples" is left out, because it needs documents that the runners lack.
name: long

on:
  schedule:
    - cron: "17 19 * * *" # every night in Viet Nam
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        word: [sim, fuzz, crash, nodes, race, cities, checkpoints, scripts, postgres, province, bucket, otel, failover, citus, bench]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - if: matrix.word == 'bucket' || matrix.word == 'postgres'
        uses: mamba-org/setup-micromamba@v2
      - if: matrix.word == 'failover'
        name: Install the keys that sign Debian's packages
        run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring
      - if: matrix.word == 'citus'
        name: Start a coordinator and two workers
        timeout-minutes: 10
        run: |
          sql() { docker exec --interactive "$1" psql --username postgres --set ON_ERROR_STOP=1; }
          docker network create citus
          port=6432
          for host in coordinator worker1 worker2; do
            docker run --detach --name $host --network citus --publish 127.0.0.1:$((port++)):5432 --env POSTGRES_HOST_AUTH_METHOD=trust \
              citusdata/citus:13.2.0 -c wal_level=logical -c max_connections=300 -c citus.shard_count=8 -c citus.node_conninfo=sslmode=disable
            until docker exec $host pg_isready --host 127.0.0.1; do sleep 1; done
            sql $host <<'END'
              create role motcua login in role pg_read_all_stats;
              create role motcua_app login;
              grant motcua_app to motcua;
              create role motcua_node login in role motcua_app;
              create database motcua owner motcua template template0 encoding 'UTF8';
              \connect motcua
              create extension citus;
          END
          done
          sql coordinator <<'END'
            \connect motcua
            select citus_set_coordinator_host('coordinator', 5432);
            select citus_add_node('worker1', 5432);
            select citus_add_node('worker2', 5432);
          END
          echo 'MOTCUA_TEST_CITUS_DSN=postgres://motcua@127.0.0.1:6432/motcua?sslmode=disable' >> "$GITHUB_ENV"
      - run: ./test.sh ${{ matrix.word }}
        env:
          BENCHTIME: 1x # the runners' speed varies, so only check that each benchmark works
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: failing-inputs-${{ matrix.word }}
          path: |
            **/testdata/fuzz
            **/testdata/rapid
          if-no-files-found: ignore
