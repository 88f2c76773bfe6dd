#!/usr/bin/env bash
# The tests of motcua. Works on a fresh Debian machine with Go, git and bash.
#
#   ./test.sh          gofmt, vet, golangci-lint, and all tests but those that only a word below runs
#   ./test.sh quick    gofmt, vet and go test -short on most packages: installs nothing, reuses cached results, and says what it skipped
#   ./test.sh race     the most concurrent tests under -race; with MOTCUA_RACE=all, all packages with goroutines
#   ./test.sh crash    200 kill -9 rounds on each store instead of 5 (MOTCUA_CRASH_ROUNDS)
#   ./test.sh sim      an hour of the simulation of all features together, with new seeds instead of six fixed ones (MOTCUA_SIM_TIME)
#   ./test.sh cities   ten simulated cities of each kind instead of one, and the audit of ten honest ones (MOTCUA_SIMULATE_SEEDS)
#   ./test.sh province a decision of 50 procedures in 120 wards, in a browser, instead of 4 in 3
#   ./test.sh nodes    an hour of many nodes on one database while everything fails, instead of one round of faults (MOTCUA_NODES_TIME), and planted bugs
#   ./test.sh scripts  every script of the command line on PostgreSQL too, instead of eight
#   ./test.sh citus    a coordinator and two workers where Citus is installed, or MOTCUA_TEST_CITUS_DSN
#   ./test.sh failover the guide for a province on five containers, with a failover, a switchover and a restore; needs root or sudo
#   ./test.sh bucket   papers in a bucket, on SeaweedFS: weed on the PATH, or installed with micromamba
#   ./test.sh seals    10,000 rewrites of sealed history instead of 100 (MOTCUA_REWRITES), each attack on PostgreSQL too, and 10,000 changed cells (MOTCUA_CELLS)
#   ./test.sh rows     the row times of every sample table from every office hour of a year, instead of one in 97
#   ./test.sh alerts   the rules for Prometheus under promtool, also on a PostgreSQL that cannot write
#   ./test.sh otel     the example for OpenTelemetry, which is a module of its own
#   ./test.sh release  a release for this machine, with its archive, package and image; as root, also the package's installation
#   ./test.sh install  go install of the checkout as a release, from a module proxy in a folder
#   ./test.sh fuzz     100 new random cases of each property instead of 40 fixed ones (RAPID_CHECKS), and every fuzz target for 30 s (FUZZTIME=5m for longer)
#   ./test.sh bench    every benchmark, with its ceiling beside it
#
# Tests start and stop PostgreSQL servers of their own, on free loopback ports and never
# as root. Most of them use the server in MOTCUA_TEST_POSTGRES_DSN instead, if it is set.
set -euo pipefail
cd "$(dirname "$0")"
export GOGC=${GOGC:-400} # most tests end before collecting garbage pays off

golangci_lint=2.12.2
skipped=
apt_updated=
npm_root=
left_out='^$' # matches the packages that test_all passes over: none, except in quick

say() { printf '\n== %s\n' "$*"; }

# has COMMAND reports whether it is installed, on the PATH or in Debian's other folders.
has() {
  command -v "$1" || compgen -G "/usr/sbin/$1" || compgen -G "/usr/lib/postgresql/*/bin/$1"
} >/dev/null 2>&1

# need COMMAND PACKAGE installs PACKAGE with apt if COMMAND is missing and this user may.
need() {
  local as=(env DEBIAN_FRONTEND=noninteractive)
  has "$1" && return 0
  if [ "$(id -u)" != 0 ]; then
    has sudo && sudo -n true 2>/dev/null || return 1
    as=(sudo -n "${as[@]}")
  fi
  has apt-get || return 1
  say "$1 is missing: installing the package $2"
  [ -n "$apt_updated" ] || "${as[@]}" apt-get update -qq || true # the old package lists may do
  apt_updated=yes
  "${as[@]}" apt-get install -y -qq --no-install-recommends "$2" && has "$1"
}

# node_modules PACKAGE@VERSION... installs those of npm that are missing.
node_modules() {
  local package missing=()
  has npm && npm_root=${npm_root:-$(npm root --global)} || return 1
  for package; do
    [ -d "$npm_root/${package%@*}" ] || missing+=("$package")
  done
  [ "${#missing[@]}" = 0 ] || npm install --silent --global "${missing[@]}"
} >/dev/null 2>&1

# skip TEXT reports what is not tested, now and again at the end.
skip() {
  skipped="$skipped
!! SKIPPED: $*"
  printf '\n!! SKIPPED: %s\n' "$*"
}

# postgres installs PostgreSQL and a pooler, and enables the tests that need them.
postgres() {
  if need initdb postgresql; then
    export MOTCUA_TEST_POSTGRES=1
  else
    skip "all tests on PostgreSQL: it is not installed, and may not be installed by this user"
  fi
  need pgbouncer pgbouncer || skip "the tests through a pooler: pgbouncer is not installed, and may not be installed by this user"
}

# server installs what the tests of the server use: curl, jq, a browser, a certificate authority and an OpenID provider.
server() {
  if ! need curl curl || ! need jq jq; then
    skip "the commands in the documentation: curl or jq is not installed, and may not be installed by this user"
  fi
  need chromium-headless-shell chromium-headless-shell || has chromium-browser || has google-chrome || need chromium chromium ||
    skip "the pages in a browser: Chromium is not installed, and may not be installed by this user"
  need certutil libnss3-tools || skip "a ward's set-up in a browser: certutil is not installed, and may not be installed by this user"
  need pebble pebble || skip "certificates by ACME: Pebble is not installed, and may not be installed by this user"
  node_modules oidc-provider@8.8.1 || skip "sign-in against a real OpenID provider: oidc-provider cannot be installed with npm"
  node_modules @expo-google-fonts/noto-sans@0.4.2 dejavu-fonts-ttf@2.37.3 || skip "the pages in a browser: their fonts cannot be installed with npm"
  node_modules axe-core@4.14.1 || skip "whether pages are accessible: axe-core cannot be installed with npm"
}

# diagrams installs the schema of BPMN, its checker, and an editor that opens the diagrams.
diagrams() {
  need xmllint libxml2-utils || skip "diagrams against the schema of BPMN: xmllint is not installed, and may not be installed by this user"
  node_modules bpmn-js@18.33.1 bpmn-moddle@10.3.1 || skip "the checks of BPMN diagrams: bpmn-js cannot be installed with npm"
}

# linter installs the tools that lint the OpenAPI description, generate clients from it, and check and draw forms.
linter() {
  has oapi-codegen || go install -ldflags=-w github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@v2.9.0 || skip "the client made of the API's description: oapi-codegen cannot be installed"
  node_modules @redocly/cli@2.77.0 || skip "the linter of the API's description: @redocly/cli cannot be installed with npm"
  node_modules typescript@5.9.3 openapi-typescript@7.13.0 openapi-fetch@0.17.0 esbuild@0.28.2 @types/node@20 ||
    skip "the guide's client in TypeScript: its tools cannot be installed with npm"
  node_modules ajv@8.21.0 ajv-formats@3.0.1 || skip "forms against a validator of JSON Schema: Ajv cannot be installed with npm"
  node_modules react@19.3.1 react-dom@19.3.1 @rjsf/core@6.11.1 @rjsf/utils@6.11.1 @rjsf/validator-ajv8@6.11.1 ||
    skip "the guide's form in a browser: react-jsonschema-form cannot be installed with npm"
}

# memory puts temporary files into /dev/shm if it has room, so that no test waits for a disk.
# Files there survive kill -9, too. The folder is named after the checkout, because go test discards the cached result
# of a test that has read TMPDIR as soon as TMPDIR changes. Only if that name is taken does it get a random one.
memory() {
  local there
  [ -z "${TMPDIR:-}" ] || return 0
  there=/dev/shm/motcua-test.$(pwd | git hash-object --stdin | cut -c 1-6)
  if ! mkdir -m 700 "$there"; then
    [ ! -e "$there" ] || say "$there exists, so few cached results apply: remove it unless another run is using it"
    there=$(mktemp -d /dev/shm/motcua-test.XXXXXX) || return 0
  fi
  # shellcheck disable=SC2064 # the folder is known now
  trap "rm -rf '$there'" EXIT
  if cp /bin/true "$there/" && "$there/true" && [ "$(df --output=avail -k "$there" | tail -n 1)" -gt 4000000 ]; then
    chmod 1777 "$there" # like /tmp: the user postgres keeps its files there, and removes them
    export TMPDIR=$there
  fi
} 2>/dev/null

# holding PATTERN prints the packages with tests whose names match it.
holding() {
  git grep --untracked -lE "^func Test[A-Za-z0-9_]*($1)" -- '*_test.go' | xargs -n 1 dirname | sort -u | sed 's|^|./|'
}

# concurrent prints the packages of the engine and its stores that start goroutines or share memory.
concurrent() {
  git grep --untracked -lE '\bgo func|\bsync\.|\batomic\.' -- 'engine/*.go' 'adapters/*.go' ':!*_test.go' | xargs -n 1 dirname | sort -u | sed 's|^|./|'
}

# usual_settings are those of the two runs that are used every day, which therefore share a build cache.
# Compiling takes a third of a first run. It is cheaper without data for debuggers, and with one thread
# for each package, since the other cores compile other packages. Turning off inlining would save more,
# but make the tests about a tenth slower on every run.
# shellcheck disable=SC2089,SC2090 # go reads the quotes in GOFLAGS
usual_settings() {
  GOFLAGS="'-gcflags=all=-dwarf=false -c=1' $(go env GOFLAGS)"
  export GOFLAGS CGO_ENABLED=0
  export RAPID_SEED=${RAPID_SEED:-1} # the same random cases each time; a plain go test draws new ones
}

# test_all FLAG... tests every package that does not match left_out. The longest start first, so that none is left
# alone at the end. One more package runs than there are cores, because tests often wait.
#
# Go's build cache does not keep test programs, and linking them is a quarter of quick's work. So they are kept in
# .cache/tests, without their symbols, and go links again only those that are out of date. A program is named after the
# last element of its package's path, so packages that share that name run in separate rounds, each with its own folder.
# A run that is killed while it writes a program can leave half of it: if a test crashes at its start, delete the folder.
test_all() {
  local all round packages status=0
  all=$(go list ./cmd/motcua ./engine ./adapters/internal/e2e ./adapters/webui ./adapters/postgres ./cmd/... ./... | grep -Ev "$left_out") || return
  for ((round = 1; ; round++)); do
    mapfile -t packages < <(awk -F / -v round="$round" '++seen[$NF] == round' <<<"$all")
    [ "${#packages[@]}" -gt 0 ] || return "$status"
    go test -vet=off -timeout 18m -p "$(($(getconf _NPROCESSORS_ONLN) + 1))" \
      -ldflags=-s -o ".cache/tests/$round/" "$@" "${packages[@]}" || status=1
  done
}

# vet checks the source with the tools that come with Go.
vet() {
  local unformatted
  say "gofmt"
  unformatted=$(git ls-files '*.go' | xargs gofmt -l)
  if [ -n "$unformatted" ]; then
    printf 'not gofmt-clean:\n%s\n' "$unformatted"
    return 1
  fi
  say "go vet"
  go vet ./...
}

# install_golangci_lint PREFIX puts it in PREFIX/bin. conda-forge has it ready, and go needs a few minutes to build it.
install_golangci_lint() {
  local prefix=$1
  if has micromamba && micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge "golangci-lint=$golangci_lint"; then
    return
  fi
  GOBIN=$prefix/bin go install -ldflags=-w "github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$golangci_lint"
}

# lint checks the source without running it.
lint() {
  local prefix=$PWD/.cache/golangci-lint-$golangci_lint
  vet
  if has shellcheck; then
    say "shellcheck"
    shellcheck test.sh .ci/run cmd/motcua/release/{build.sh,postinst,prerm} cmd/motcua/testdata/{failover,install}.sh
  fi
  say "golangci-lint"
  [ -x "$prefix/bin/golangci-lint" ] || install_golangci_lint "$prefix"
  # Its cache holds absolute paths. One that is shared would report the files of another checkout, even a deleted one.
  GOLANGCI_LINT_CACHE=$prefix/cache "$prefix/bin/golangci-lint" run
}

quick() {
  usual_settings
  memory
  vet
  skip "the tests with PostgreSQL, a browser, killed processes or hostile files, and those whose tools are not installed"
  skip "large simulated cities, benchmarks, rewrites of sealed history, and the checker of proofs in Python"
  skip "the simulation, the laboratory, package e2e, and the repetition of the demo"
  skip "all but seven scripts of the command line, and wards that move between databases"
  skip "the audit of each altered row, and the store that fails each call in turn"
  skip "most guides, the examples of the help, planted bugs in the store and the API's description"
  skip "all but one of the outsiders who probe a ward"
  skip "the checks by other people's tools, whether the API's description is up to date, and the upgrade of a fresh fixture"
  skip "large annexes and desks, the tidied tables, and all but a sample of each sweep over pages, tables, attacks and damage"
  skip "the sweeps over orders of ranks and over applicants' answers, and real logs against the naive analysis"
  skip "golangci-lint, and most of the random cases; ./test.sh runs all of these"
  say "go test -short"
  left_out='/cmd/internal/sim$|/cmd/motcua-lab|/adapters/internal/e2e$' test_all -short
}

everything() {
  local packages log building linting status=0
  usual_settings
  rm -rf .cache/tests # this run relies on nothing that an earlier one has linked
  export RAPID_CHECKS=${RAPID_CHECKS:-40}
  export GOBIN=${GOBIN:-$(go env GOPATH)/bin} # the tools that are installed with go
  PATH=$GOBIN:$PATH
  go list -export -test ./... >/dev/null 2>&1 & # compiles the packages and their tests while the tools are installed
  building=$!
  postgres
  [ "$(sql_sum)" = "$(cat "$ran_on_citus")" ] || skip "Citus: the SQL has changed since it last passed there; run ./test.sh citus before a release"
  server
  diagrams
  linter
  need msgfmt gettext || skip "the catalogue under GNU gettext: msgfmt is not installed, and may not be installed by this user"
  memory
  say "go build"
  wait "$building" || go build ./...
  # The first tests depend on timing, so they run one package at a time. Tests often wait, and
  # work of the lowest priority uses that time.
  log=$(mktemp)
  (
    renice -n 19 -p "$BASHPID" >/dev/null || true
    lint
  ) >"$log" 2>&1 &
  linting=$!
  say "go test: crash rounds, many nodes"
  mapfile -t packages < <(holding "$alone")
  go test -vet=off -count=1 -timeout 18m -p 1 -run "$alone" -skip 'NodesNotice|NodesTakeOver' "${packages[@]}" || status=1
  say "go test"
  test_all -count=1 -skip "$alone" || status=1
  wait "$linting" || status=1
  cat "$log"
  rm "$log"
  return "$status"
}
alone='Crash|Kill|Nodes'

race() {
  local packages=(./engine ./engine/{admin,report,audit,backup,external,notification,webhook} ./engine/procedure ./adapters/memory) tests='AtOnce|OneWins|ManyCallers|Run|Sweep|Suite|Store|Subscription|Event|Parked|Handler'
  if ! need gcc build-essential; then
    skip "the race detector: there is no C compiler, and none may be installed by this user"
    return
  fi
  postgres
  if [ "${MOTCUA_RACE:-}" = all ]; then
    mapfile -t -O "${#packages[@]}" packages < <(concurrent)
    tests=.
  fi
  say "go test -race"
  CGO_ENABLED=1 go test -race -vet=off -count=1 -timeout 60m -run "$tests" -skip "$alone|Alloc|CallFails" "${packages[@]}"
}

crash() {
  local packages
  postgres
  export MOTCUA_CRASH_ROUNDS=${MOTCUA_CRASH_ROUNDS:-200}
  say "kill -9, $MOTCUA_CRASH_ROUNDS rounds"
  mapfile -t packages < <(holding 'Crash|Kill')
  go test -count=1 -timeout 60m -v -run 'Crash|Kill' "${packages[@]}"
}

sim() {
  usual_settings
  memory
  export MOTCUA_SIM_TIME=${MOTCUA_SIM_TIME:-1h}
  say "the simulation, $MOTCUA_SIM_TIME"
  (cd cmd/internal/sim && go test -count=1 -timeout 0) # without a package named, go test prints a failure at once
}

cities() {
  export MOTCUA_SIMULATE_SEEDS=${MOTCUA_SIMULATE_SEEDS:-10}
  say "$MOTCUA_SIMULATE_SEEDS simulated cities of each kind"
  go test -count=1 -timeout 60m -v -run Simulated ./cmd/motcua-lab
}

province() {
  server
  say "a decision of 50 procedures in 120 wards"
  MOTCUA_PROVINCE=1 go test -count=1 -v -run TestADecisionIsOneAct ./adapters/webui
}

nodes() {
  local packages
  postgres
  export MOTCUA_NODES_TIME=${MOTCUA_NODES_TIME:-1h}
  say "many nodes on one database, $MOTCUA_NODES_TIME"
  mapfile -t packages < <(holding 'Nodes')
  go test -count=1 -timeout 100m -p 1 -v -run Nodes "${packages[@]}" # one package at a time, because they depend on timing
}

scripts() {
  postgres
  memory
  say "all scripts on PostgreSQL"
  MOTCUA_SCRIPTS=all go test -count=1 -timeout 18m -run ScriptsOnPostgres ./cmd/motcua
}

citus() {
  local packages
  if [ -n "${MOTCUA_TEST_CITUS_DSN:-}" ]; then
    skip "the tests that stop workers or read their logs: they do not touch the cluster in MOTCUA_TEST_CITUS_DSN"
  elif compgen -G "/usr/lib/postgresql/*/lib/citus.so" >/dev/null; then
    export MOTCUA_TEST_CITUS=1
  else
    skip "ALL TESTS ON CITUS: the extension is not installed, and MOTCUA_TEST_CITUS_DSN is not set"
    return
  fi
  memory
  say "Citus"
  mapfile -t packages < <(holding 'Citus')
  go test -count=1 -timeout 30m -p 1 -v -run '^TestCitus' "${packages[@]}"
  [ -n "${MOTCUA_TEST_CITUS_DSN:-}" ] || sql_sum >"$ran_on_citus"
}

# sql_sum prints a hash of all SQL that PostgreSQL gets. No rule about its text foresees everything
# that Citus refuses, so the last sum that passed there is kept.
sql_sum() {
  cat adapters/internal/sqlstore/sql.go adapters/postgres/sql.go adapters/postgres/migration/*.sql | git hash-object --stdin
}
ran_on_citus=adapters/postgres/testdata/citus.sum

# failover installs the tools for containers here. Patroni, etcd and pgBackRest are installed inside the containers.
failover() {
  local tool as=()
  [ "$(id -u)" = 0 ] || as=(sudo)
  for tool in systemd-nspawn:systemd-container debootstrap:debootstrap ip:iproute2 pgrep:procps curl:curl jq:jq; do
    if ! need "${tool%:*}" "${tool#*:}"; then
      echo "the package ${tool#*:} is not installed, and may not be installed by this user" >&2
      return 1
    fi
  done
  say "a province under Patroni"
  CGO_ENABLED=0 go build -o .cache/failover/motcua ./cmd/motcua
  "${as[@]}" cmd/motcua/testdata/failover.sh .cache/failover/motcua
  skip "Patroni's watchdog: containers have none"
}

bucket() {
  local installed=$PWD/.cache/seaweedfs
  PATH=$PATH:$installed/bin
  if ! has weed && ! { has micromamba && micromamba create --quiet --yes --prefix "$installed" --channel conda-forge seaweedfs; }; then
    skip "papers in a bucket: the program weed of SeaweedFS is not on the PATH, and micromamba cannot install it"
    return
  fi
  postgres
  say "papers in a bucket"
  MOTCUA_TEST_S3=1 go test -count=1 -timeout 18m -v -run Bucket ./adapters/attachmentbucket ./adapters/internal/e2e ./cmd/motcua
}

rows() {
  say "every sample table from every office hour of a year"
  MOTCUA_EVERY_HOUR=1 go test -count=1 -timeout 30m -v -run KeepsTheTotal ./adapters/annex
}

seals() {
  export MOTCUA_REWRITES=${MOTCUA_REWRITES:-10000}
  say "$MOTCUA_REWRITES rewrites of sealed history"
  postgres
  go test -count=1 -timeout 60m -v -run 'Rewrites|EachAttack' ./engine/internal/replay
  usual_settings
  memory
  export MOTCUA_CELLS=${MOTCUA_CELLS:-10000}
  say "$MOTCUA_CELLS changed cells, from every column of every table"
  go test -count=1 -timeout 120m -v -run ChangedCells ./cmd/internal/sim
}

alerts() {
  if ! need promtool promtool && ! need promtool prometheus; then
    skip "the alerts: promtool is not installed, and may not be installed by this user"
    return
  fi
  say "promtool"
  promtool check rules cmd/internal/server/alerts.yaml
  promtool test rules cmd/internal/server/alerts_test.yaml
  postgres
  say "a PostgreSQL that cannot write"
  MOTCUA_TEST_ALERTS=1 go test -count=1 -parallel 4 -v -run '^TestStall' ./cmd/internal/server
}

# release builds a release in .cache, and starts the program of its archive, package and image.
release() {
  local out=$PWD/.cache/release program newer
  say "release"
  rm -rf "$out"
  MOTCUA_PLATFORMS=linux/$(go env GOARCH) cmd/motcua/release/build.sh v0.0.0-test "$out"
  tar -xf "$out"/*.tar.gz -C "$out" --strip-components 1
  dpkg-deb --extract "$out"/*.deb "$out/deb"
  zgrep '^motcua-case-do ' "$out/deb/usr/share/man/man1/motcua-case-do.1.gz"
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
  go -C engine/examples/otel test -count=1 ./...
}

go_install() {
  say "go install"
  go mod download
  MOTCUA_TEST_INSTALL=1 go test -count=1 -timeout 18m -v -run GoInstall ./cmd/motcua
}

# fuzz goes on after a target fails, and lists the failures at the end.
fuzz() {
  local file dir target packages failed=
  postgres
  say "new random cases"
  mapfile -t packages < <(git grep -lE '(rapid\.Check|storetest\.Run)\(' -- '*_test.go' | xargs -n 1 dirname | sort -u | sed 's|^|./|')
  go test -count=1 -timeout 60m -skip "$alone" "${packages[@]}" || failed=$'\n!! FAILED: the random cases'
  while IFS=: read -r -u 3 file _ target; do
    target=${target#func }
    dir=./$(dirname "$file")
    say "$target in $dir"
    go test -run "^$" -fuzz "^$target\$" -fuzztime "${FUZZTIME:-30s}" -fuzzminimizetime 10x "$dir" || failed+=$'\n'"!! FAILED: $target in $dir"
  done 3< <(git ls-files '*_test.go' | xargs grep -nHoE '^func Fuzz[A-Za-z0-9_]+')
  if [ -n "$failed" ]; then
    say "go test has kept each failing input in testdata/fuzz of its package$failed"
    return 1
  fi
}

bench() {
  postgres
  go test -run '^$' -bench . -benchmem ./...
  go run ./cmd/motcua-lab bench --life 8
}

case "${1:-}" in
  "") everything ;;
  install) go_install ;;
  quick | race | scripts | bucket | otel | alerts | release | crash | sim | cities | province | seals | rows | nodes | citus | failover | fuzz | bench) "$1" ;;
  *) sed -n '2,/^set /{/^#/p}' "$0"; exit 2 ;;
esac
say "done$skipped"
