# The long test runs, which are meant for every night and before a release. test.sh sources this file, so the runs can
# use its functions. A run fails if it could not test anything.
#
#   ./test.sh race        the race detector on every package that uses concurrency, or on the packages that you name after it
#   ./test.sh crash       200 rounds of kill -9 on each store instead of 5 (MOTCUA_CRASH_ROUNDS)
#   ./test.sh sim         the simulation of all features together for an hour, with new seeds instead of six fixed ones (MOTCUA_SIM_TIME)
#   ./test.sh cities      ten simulated cities of each kind instead of one, and audits of ten cities without misconduct (MOTCUA_SIMULATE_SEEDS)
#   ./test.sh stories     measures how well buck-passing is detected in model-labelled stories; limits.md quotes the score
#   ./test.sh province    a browser test from an empty folder to a rollout, with 130 wards instead of 5
#   ./test.sh nodes       many nodes on one database, with an hour of injected faults instead of one round (MOTCUA_NODES_TIME); also checks that planted bugs are found
#   ./test.sh scripts     every command-line test script on PostgreSQL too, instead of eight
#   ./test.sh postgres    the store, upgrades and the commands on PostgreSQL 15 and 18, or on the versions that you name after it; needs micromamba
#   ./test.sh citus       the Citus tests, on a coordinator and two workers; needs Citus installed, or a cluster in MOTCUA_TEST_CITUS_DSN
#   ./test.sh failover    the commands of the province guide on five containers, with a failover, a switchover and a restore; needs root or sudo
#   ./test.sh bucket      attachments in an S3 bucket, on SeaweedFS; needs weed on the PATH, or micromamba to install it
#   ./test.sh checkpoints the audit against tampering: 10,000 rewritten histories instead of 100 (MOTCUA_REWRITES), every attack on PostgreSQL too, and 10,000 changed database cells (MOTCUA_CELLS)
#   ./test.sh samples     the tests of real annexes, catalogues and event logs, which are not in the repository; name their folder in MOTCUA_SHARED
#   ./test.sh alerts      the Prometheus alerting rules under promtool, and against a PostgreSQL server that cannot write
#   ./test.sh otel        the OpenTelemetry example, which is a separate module
#   ./test.sh release     checks the changelog with apidiff, then builds and tests the archive, package and image for this machine; as root, also installs the package
#   ./test.sh install     "go install" of this checkout as a release, through a local module proxy
#   ./test.sh fuzz        100 new random inputs for each property test instead of 40 fixed ones (RAPID_CHECKS), 300 new random case histories instead of 20, and every fuzz target for 30 s (FUZZTIME)
#   ./test.sh bench       every Go benchmark for 1 s (BENCHTIME; 1x runs each once), and the cost of a case from opening to end (motcua-lab bench --life 8)

export GOTESTSUM_FORMAT=${GOTESTSUM_FORMAT:-standard-verbose} # long runs log their progress and their figures

# concurrent prints the packages whose code or tests start goroutines, or use package sync or atomic.
concurrent() {
  local users
  mapfile -t users < <(git grep --untracked -lE '^\s*go \w|\b(sync|atomic|errgroup|concurrent)\.[A-Z]' -- '*.go' ':!*/testdata/*' ':!engine/examples/otel' ':!cmd/motcua-lab/river' |
    sed -E 's|(.*)/.*|./\1|' | sort -u)
  go list "${users[@]}" ./adapters/webui/internal/pagetest # pagetest has the tests of adapters/webui
}

# race [PACKAGE...] runs the tests of "go test ./..." under the race detector, and the store suite on PostgreSQL.
race() {
  local packages=("$@")
  [ $# != 0 ] || mapfile -t packages < <(concurrent)
  debian gcc:build-essential
  if ! has gcc; then
    untested "the race detector: there is no C compiler, and none may be installed by this user"
  fi
  debian initdb:postgresql

  # The detector allocates memory itself, so the tests that count allocations are skipped.
  local flags=(-race -timeout 90m)
  export GOTESTSUM_FORMAT=pkgname CGO_ENABLED=1
  say "go test -race"
  # Without MOTCUA_TEST_FULL, the two named tests would skip themselves, which the verdict takes for a missing program.
  MOTCUA_TEST_FULL='' run_tests "${flags[@]}" -skip "Allocat|^$postgres_test\$|^$browser_test\$" "${packages[@]}"
  say "go test -race: PostgreSQL"
  may_skip=$postgres_test run_tests "${flags[@]}" -skip Allocat -run "^$postgres_test\$" ./adapters/postgres
}

crash() {
  local packages
  TMPDIR=$user_tmp # on a real disk, a kill can interrupt a sync
  install_postgres
  export MOTCUA_CRASH_ROUNDS=${MOTCUA_CRASH_ROUNDS:-200}
  say "kill -9, $MOTCUA_CRASH_ROUNDS rounds"
  mapfile -t packages < <(holding 'Crash|Kill')
  run_tests -timeout 60m -run 'Crash|Kill' "${packages[@]}"
}

sim() {
  export MOTCUA_SIM_TIME=${MOTCUA_SIM_TIME:-1h}
  say "the simulation, $MOTCUA_SIM_TIME"
  run_tests -timeout 0 -skip '^TestProvince$' ./cmd/internal/sim
  MOTCUA_SIM_TIME=2m run_tests -timeout 0 -run '^TestProvince$' ./cmd/internal/sim # each of its runs is far shorter
}

cities() {
  export MOTCUA_SIMULATE_SEEDS=${MOTCUA_SIMULATE_SEEDS:-10}
  say "$MOTCUA_SIMULATE_SEEDS simulated cities of each kind"
  run_tests -timeout 60m -run Simulated ./cmd/motcua-lab
}

stories() {
  say "model-labelled stories of buck-passing"
  run_tests ./engine/internal/test/stories
}

province() {
  install_browser
  say "from an empty folder to a rollout in 130 wards"
  MOTCUA_TEST_PROVINCE=1 run_tests -run TestFromAnEmptyFolder ./adapters/internal/e2e
}

nodes() {
  local packages
  TMPDIR=$user_tmp # an hour of data may not fit in memory
  install_postgres
  has initdb || untested "many nodes: PostgreSQL is not installed" # a few short tests would pass without it
  export MOTCUA_NODES_TIME=${MOTCUA_NODES_TIME:-1h}
  say "many nodes on one database, $MOTCUA_NODES_TIME"
  mapfile -t packages < <(holding 'Nodes')
  run_tests -timeout 100m -p 1 -run Nodes "${packages[@]}" # one package at a time, because they depend on timing
}

scripts() {
  install_postgres
  say "all scripts on PostgreSQL"
  MOTCUA_SCRIPTS=all run_tests -run ScriptsOnPostgres ./cmd/motcua
}

# postgres [VERSION...] tests the oldest and the newest supported version, also with an owner who is no superuser.
postgres() {
  local version versions=("$@")
  [ $# != 0 ] || versions=(15 18)
  install_postgres # for pgbouncer, and for the user postgres, as whom root starts the servers
  for version in "${versions[@]}"; do
    # Install outside .cache, which the user postgres may be unable to read.
    micromamba create --quiet --yes --root-prefix "$cache/mamba" --prefix "$scratch/postgres-$version" --channel conda-forge "postgresql=$version" ||
      untested "PostgreSQL $version: micromamba cannot install it"
    export MOTCUA_TEST_POSTGRES_BIN=$scratch/postgres-$version/bin GOTESTSUM_FORMAT=pkgname
    say "$("$MOTCUA_TEST_POSTGRES_BIN/postgres" --version)"
    run_tests -p 1 ./adapters/postgres ./engine/internal/test/upgrade
    run_tests -run 'Postgre|Privilege' ./cmd/motcua
  done
}

citus() {
  local packages
  if [ -n "${MOTCUA_TEST_CITUS_DSN:-}" ]; then
    skip "the tests that stop workers or read their logs: they do not touch the cluster in MOTCUA_TEST_CITUS_DSN"
  elif compgen -G "/usr/lib/postgresql/*/lib/citus.so" >/dev/null; then
    export MOTCUA_TEST_CITUS=1
  else
    untested "Citus: the extension is not installed, and MOTCUA_TEST_CITUS_DSN is not set"
  fi
  say "Citus"
  mapfile -t packages < <(holding 'Citus')
  run_tests -p 1 -run '^TestCitus' "${packages[@]}"
  [ -n "${MOTCUA_TEST_CITUS_DSN:-}" ] || sql_sum >"$ran_on_citus"
}

# failover installs only the container tools on this machine. Patroni, etcd and pgBackRest go inside the containers.
failover() {
  local tool as=()
  [ "$(id -u)" = 0 ] || as=(sudo)
  for tool in systemd-nspawn:systemd-container debootstrap:debootstrap ip:iproute2 pgrep:procps curl:curl jq:jq; do
    debian "$tool"
    if ! has "${tool%:*}"; then
      untested "the failover: the package ${tool#*:} is not installed, and may not be installed by this user"
    fi
  done
  say "a province under Patroni"
  CGO_ENABLED=0 go build -o .cache/failover/motcua ./cmd/motcua # static, because the containers have another C library
  "${as[@]}" cmd/motcua/testdata/failover.sh .cache/failover/motcua
  skip "Patroni's watchdog: containers have none"
}

bucket() {
  local installed=$cache/seaweedfs
  PATH=$PATH:$installed/bin
  if ! has weed && ! { has micromamba && micromamba create --quiet --yes --root-prefix "$cache/mamba" --prefix "$installed" --channel conda-forge seaweedfs; }; then
    untested "papers in a bucket: the program weed of SeaweedFS is not on the PATH, and micromamba cannot install it"
  fi
  install_postgres
  say "papers in a bucket"
  MOTCUA_TEST_S3=1 run_tests -run Bucket ./adapters/attachmentbucket ./adapters/internal/e2e ./cmd/motcua
}

samples() {
  local package
  [ -d "${MOTCUA_SHARED:-}" ] || untested "the real documents: set MOTCUA_SHARED to the folder that has them"
  MOTCUA_SHARED=$(realpath "$MOTCUA_SHARED") # each test runs in the folder of its package
  install_browser
  say "the real documents in $MOTCUA_SHARED"
  # Test each package separately. Otherwise, skipped browser tests would be hidden by the tests that pass elsewhere.
  for package in $(git grep --untracked -l '^func TestSample' -- '*_test.go' | xargs -n 1 dirname | sort -u); do
    MOTCUA_EVERY_HOUR=1 MOTCUA_TEST_PROVINCE=1 run_tests -run '^TestSample' "./$package"
  done
}

checkpoints() {
  export MOTCUA_REWRITES=${MOTCUA_REWRITES:-10000}
  say "$MOTCUA_REWRITES rewrites of checkpointed history"
  install_postgres
  run_tests -timeout 60m -run 'Rewrites|EachAttack' ./engine/internal/replay
  export MOTCUA_CELLS=${MOTCUA_CELLS:-10000}
  say "$MOTCUA_CELLS changed cells, from every column of every table"
  run_tests -timeout 120m -run ChangedCells ./cmd/internal/sim
}

alerts() {
  debian promtool:promtool promtool:prometheus
  if ! has promtool; then
    untested "the alerts: promtool is not installed, and may not be installed by this user"
  fi
  say "promtool"
  promtool check rules cmd/internal/server/alerts.yaml
  promtool test rules cmd/internal/server/alerts_test.yaml
  install_postgres
  say "a PostgreSQL that cannot write"
  MOTCUA_TEST_ALERTS=1 run_tests -parallel 4 -run '^TestStall' ./cmd/internal/server
}

# release builds a release in .cache, and checks that the program runs from the archive, the package and the image.
release() {
  local out=$cache/release file program newer
  say "release"
  rm -rf "$out"
  MOTCUA_PLATFORMS=linux/$(go env GOARCH) cmd/motcua/release/build.sh v0.0.0-test "$out"
  tar -xf "$out"/*.tar.gz -C "$out" --strip-components 1
  dpkg-deb --extract "$out"/*.deb "$out/deb"
  zgrep '^motcua-case-do ' "$out/deb/usr/share/man/man1/motcua-case-do.1.gz"
  grep '^[^#]' cmd/motcua/release/files.txt | xargs git ls-tree -r --name-only HEAD | while read -r file; do
    cmp "$out/$file" "$out/deb/usr/share/doc/motcua/$file" || exit
  done
  "$out/motcua" procedure test "$out/procedures/examples/permit"
  newer=$(find "$out/deb" -type f -newermt "@$(git log -1 --format=%ct)")
  if [ -n "$newer" ]; then
    printf 'newer than the commit, so another checkout would give another package:\n%s\n' "$newer"
    return 1
  fi
  tar -xf "$out"/*.oci.tar --one-top-level="$out/layout"
  go -C cmd/motcua/release tool umoci unpack --rootless --image "$out/layout:v0.0.0-test" "$out/image"
  for program in motcua deb/usr/bin/motcua image/rootfs/usr/bin/motcua; do
    "$out/$program" version | grep '^motcua v0.0.0-test '
  done
  if has systemctl && unshare --mount true 2>/dev/null; then
    cmd/motcua/testdata/install.sh "$out"/*.deb
  else
    skip "the installation of the package: it needs systemctl, and root's right to mount"
  fi
}

otel() {
  say "OpenTelemetry"
  (cd engine/examples/otel && run_tests ./...)
}

go_install() {
  say "go install"
  go mod download
  MOTCUA_TEST_INSTALL=1 run_tests -run GoInstall ./cmd/motcua
}

# fuzz continues after a failure, and lists all failures at the end.
fuzz() {
  local file dir target packages failed=
  install_postgres
  say "new random cases"
  mapfile -t packages < <(git grep -l testenv.FixProperties -- '*_test.go' | xargs -n 1 dirname | sort -u | sed 's|^|./|')
  RAPID_SEED=0 RAPID_CHECKS=${RAPID_CHECKS:-100} GOTESTSUM_FORMAT=pkgname \
    run_tests -timeout 60m -skip "$alone" "${packages[@]}" || failed=$'\n!! FAILED: the random cases'
  say "300 new walks, in which all readers must agree on what was late"
  MOTCUA_NEW_WALKS=300 GOTESTSUM_FORMAT=pkgname \
    run_tests -timeout 30m -run ReadersAgreeOnWalks ./engine/internal/test/charges || failed+=$'\n!! FAILED: the walks'
  while IFS=: read -r -u 3 file _ target; do
    target=${target#func }
    dir=./$(dirname "$file")
    say "$target in $dir"
    go test -vet=off -run "^$" -fuzz "^$target\$" -fuzztime "${FUZZTIME:-30s}" -fuzzminimizetime 10x "$dir" | tee -a "$scratch/fuzzed" ||
      failed+=$'\n'"!! FAILED: $target in $dir"
  done 3< <(git ls-files '*_test.go' | xargs grep -nHoE '^func Fuzz[A-Za-z0-9_]+')
  if [ -n "$failed" ]; then
    say "go test has kept each failing input in testdata/fuzz of its package$failed"
    return 1
  fi
  grep -qs '^fuzz: .* execs: [1-9]' "$scratch/fuzzed" || untested "no fuzz target tried a new input"
}

bench() {
  local packages
  TMPDIR=$user_tmp # a benchmark must wait for a real disk
  install_postgres
  has initdb || skip "the benchmarks on PostgreSQL: it is not installed"
  mapfile -t packages < <(git grep --untracked -l '^func Benchmark' -- '*_test.go' | sed -E 's|(.*)/.*|./\1|' | sort -u)
  go test -vet=off -timeout 60m -run '^$' -bench . -benchtime "${BENCHTIME:-1s}" -benchmem "${packages[@]}" | tee "$scratch/measured"
  grep -q ' ns/op' "$scratch/measured" || untested "no benchmark ran"
  go run ./cmd/motcua-lab bench --life 8
}

case "$1" in
  install) go_install ;;
  *) "$@" ;;
esac
