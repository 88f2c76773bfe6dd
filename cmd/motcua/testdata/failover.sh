#!/usr/bin/env bash
# Tests docs/failover.md by running its commands on five containers, each of which boots Debian 12 with systemd.
# While two desks open cases through the load balancer, a motcua server and then the primary database lose power and
# rejoin, and a switchover follows. Finally, the attachments and the database are restored, and the passwords change.
#
# Usage, as root: failover.sh PROGRAM, where PROGRAM is a static build of motcua. "./test.sh failover" does that.
#
# The guide's code blocks run unchanged. The test fails if the guide has a block that was not run.
# The containers' image is cached in /var/cache/motcua-failover. Delete that folder to get newer packages.
set -euo pipefail
shopt -s inherit_errexit
export LC_ALL=C.UTF-8

program=$(realpath "$1")
source=$(realpath "$(dirname "$0")/..")
guide=$source/docs/failover.md
machines=(db1 db2 db3 app1 app2)
servers=(app1 app2)
public_name=motcua.province.example
floating=10.0.0.10
max_outage=90 # seconds
declare -A container
desk_names=(desk1 desk2)
desks=()

say() { printf '%4d s  %s\n' "$SECONDS" "$*"; }

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# await WHAT COMMAND... repeats the command until it succeeds. After 150 seconds, it fails with a message about WHAT.
await() {
  local deadline=$((SECONDS + 150))
  until "${@:2}" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting until $1"
    sleep 1
  done
}

## The guide

# blocks [HEADING] prints the number of the first line of each code block under a heading, or in the whole guide.
blocks() {
  awk -v wanted="${1:-}" 'sub(/^##+ /, "") { heading = $0 } /^```./ && (wanted == "" || heading == wanted) { print NR + 1 }' "$guide"
}

# block LINE prints the code block that begins at a line.
block() { sed -n "$1,\${/^\`\`\`/q;p}" "$guide"; }

# follow HEADING [MACHINE] runs the code blocks under a heading. The first line of a block names the machines to run
# it on. A block that names no machine runs on MACHINE.
follow() {
  local lines line hosts host
  say "$1"
  lines=$(blocks "$1")
  [ -n "$lines" ] || fail "the guide has no commands under \"$1\""
  for line in $lines; do
    hosts=$(sed -n "${line}p" "$guide" | grep -oE '(db|app)[0-9]') || hosts=$2
    for host in $hosts; do
      on "$host" "$(block "$line")" >"$work/output" 2>&1 || fail "failover.md:$line on $host: $(tail -n 30 "$work/output")"
    done
    echo "$line" >>"$work/followed"
    copy_new_passwords
  done
}

# copy_new_passwords does what the guide asks its reader to do once /root/passwords exists.
copy_new_passwords() {
  local host new=$work/app1/root/passwords
  [ -d "$new" ] || return 0
  for host in db1 db2 db3; do
    cp "$new"/* "$work/$host/root/province"
  done
  for host in "${servers[@]}"; do
    cp "$new"/motcua* "$work/$host/root/province"
  done
  rm -r "$new"
}

## The machines

# build_image installs Debian and the guide's packages. That is the only step that needs the internet.
build_image() {
  local new
  say "Install the packages"
  mkdir -p "$(dirname "$image")"
  new=$(mktemp -d "$image.XXXXXX")
  chmod 755 "$new"
  debootstrap --force-check-gpg --variant=minbase --include=systemd-sysv,dbus bookworm "$new"
  chroot "$new" env -u TMPDIR DEBIAN_FRONTEND=noninteractive bash -ec "$installation"
  mv -T "$new" "$image"
}

# create_machines gives each machine a disk and an address.
create_machines() {
  local host n=0
  mount -t tmpfs run /run
  ip link add name lan up type bridge
  mkdir "$work"/{backups,attachments}
  printf '127.0.0.1 localhost\n%s %s\n' "$floating" "$public_name" >"$work/hosts"
  ip address add 10.0.0.100/24 dev lan # the desks' address
  for host in "${machines[@]}"; do
    n=$((n + 1))
    mkdir "$work/$host"{,.upper,.work}
    mount -t overlay disk -o "lowerdir=$image,upperdir=$work/$host.upper,workdir=$work/$host.work" "$work/$host"
    echo "$host" >"$work/$host/etc/hostname"
    systemd-id128 new >"$work/$host/etc/machine-id"
    echo "10.0.0.$n $host" >>"$work/hosts"
    ip netns add "$host"
    ip link add name "$host" master lan type veth peer name eth0 netns "$host"
    ip -n "$host" address add "10.0.0.$n/24" dev eth0
    ip -n "$host" link set eth0 up
    ip -n "$host" link set lo up
  done
}

# init_of MACHINE prints the process ID of the machine's systemd.
init_of() { pgrep --parent "${container[$1]}" --exact systemd; }

# on MACHINE COMMANDS runs shell commands on a machine as root. It passes the variables that the guide's blocks read.
on() {
  timeout 240 nsenter --all --target "$(init_of "$1")" \
    env -i HOME=/root LANG=C.UTF-8 PATH=/usr/local/bin:/usr/sbin:/usr/bin MOTCUA_LANG=en CURL_CA_BUNDLE=/root/province/ca.crt \
    public_name="$public_name" floating="$floating" target="${target:-}" bash -ec "cd; $2" </dev/null
}

boot() {
  local group shared=(--bind "$work/backups:/mnt/backups")
  [[ $1 == db* ]] || shared+=(--bind "$work/attachments:/mnt/attachments")
  ip link set "$1" up
  (
    for group in "${groups[@]}"; do
      mkdir "$group/$BASHPID"
      echo "$BASHPID" >"$group/$BASHPID/cgroup.procs"
    done
    exec systemd-nspawn --boot --register=no --keep-unit --console=passive --link-journal=no --resolv-conf=off --directory "$work/$1" \
      --network-namespace-path "/run/netns/$1" --capability CAP_NET_ADMIN --bind-ro "$work/hosts:/etc/hosts" "${shared[@]}" --quiet
  ) >>"$work/$1.console" 2>&1 &
  container[$1]=$!
}

await_boot() { await "$1 has booted" on "$1" 'systemctl is-active multi-user.target'; }

# cut_power MACHINE kills a machine. It disconnects the network first, so that peers do not see the connections close.
cut_power() {
  ip link set "$1" down
  kill -KILL "$(init_of "$1")"
  wait "${container[$1]}" || true
}

# install_motcua MACHINE installs the files of the Debian package.
install_motcua() {
  install "$program" "$work/$1/usr/bin/motcua"
  install -m 644 -t "$work/$1/usr/lib/systemd/system" "$source/release/motcua.service"
  install -D -m 644 -t "$work/$1/etc/motcua" "$source/release/motcua.yaml"
  install -m 600 -t "$work/$1/etc/motcua" "$source/release/environment"
  install -D -m 644 -t "$work/$1/usr/share/doc/motcua/docs/deploy" "$source"/docs/deploy/*
  on "$1" "set -- configure; $(cat "$source/release/postinst")"
}

show_logs() {
  local host
  for host in "${!container[@]}"; do
    echo "-- $host"
    on "$host" 'journalctl --no-pager --lines 30 --namespace "*" -u etcd -u patroni -u motcua -u haproxy -u keepalived' || tail "$work/$host.console"
  done
}

# member ROLE prints the database machine that has one of Patroni's roles: primary, sync or async.
member() {
  local host
  for host in db1 db2 db3; do
    if on app1 "curl -sf --max-time 3 --cacert /root/province/ca.crt https://$host:8008/$1" >/dev/null; then
      echo "$host"
      return
    fi
  done
  return 1
}

has_two_standbys() {
  local query="select string_agg(sync_state, ' ' order by sync_state) from pg_stat_replication where state = 'streaming'"
  [ "$(on "$(member primary)" "runuser -u postgres -- psql -Atc \"$query\"")" = 'async sync' ] && member sync
}

## The work

motcua() { on app1 ". /root/province/owner.sh; runuser -u motcua -- motcua $*"; }

# request PATH ARGUMENT... calls the API through the load balancer, and passes the arguments to curl.
request() {
  curl -s --noproxy '*' --connect-timeout 2 --max-time 60 --cacert "$work/db1/root/province/ca.crt" \
    --resolve "$public_name:443:$floating" -H "Authorization: Bearer $token" "${@:2}" "https://$public_name/api/v1$1"
}

# open_case DESK KEY opens a case with an idempotency key. It prints the HTTP status, and saves the body in DESK.json.
open_case() {
  request /cases -o "$work/$1.json" -w '%{http_code}' -H "Idempotency-Key: $2" --json '{
      "procedure": "birth-registration",
      "input": {"requester": "Nguyễn Văn A", "child_name": "Nguyễn Na",
      "declaration": "on_paper"}
    }' || true
}

# desk DESK opens cases until the file "closed" exists. It retries after a 503, and fails on any other error. While the
# file "server-lost" exists, it also retries after a broken connection (000) or a bad gateway.
desk() {
  local key status deadline
  until [ -e "$work/closed" ]; do
    key=$1-$EPOCHREALTIME
    deadline=$((SECONDS + 600))
    while true; do
      sleep 0.2
      status=$(open_case "$1" "$key")
      [[ $status == 503 || ($status =~ 000|502|504 && -e $work/server-lost) ]] || break
      [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting until $1 accepts a case"
    done
    [[ $status == 20[01] ]] || fail "$1 responded with $status: $(cat "$work/$1.json")"
    jq -er .number "$work/$1.json" >>"$work/acknowledged"
    echo "$EPOCHREALTIME" >>"$work/$1.times"
  done
}

has_lines() { [ "$(wc -l <"$1")" -ge "$2" ]; }

# await_service waits until each desk has opened ten more cases.
await_service() {
  local name
  for name in "${desk_names[@]}"; do
    await "$name is served" has_lines "$work/$name.times" $(($(wc -l <"$work/$name.times") + 10))
  done
}

open_desks() {
  local name
  rm -f "$work/closed"
  desks=()
  for name in "${desk_names[@]}"; do
    : >"$work/$name.times"
    desk "$name" &
    desks+=($!)
  done
  await_service
}

# close_desks EVENT stops opening cases, checks the stored cases, and reports the longest outage at either desk.
close_desks() {
  local pid outage
  await_service
  touch "$work/closed"
  for pid in "${desks[@]}"; do
    wait "$pid"
  done
  check_cases
  outage=$(awk 'FNR > 1 && $1 - last > max { max = $1 - last } { last = $1 } END { printf "%.1f", max }' "$work"/*.times)
  say "== $1: $outage seconds without service; all $(wc -l <"$work/acknowledged") acknowledged cases are present"
  [ "${outage%.*}" -lt "$max_outage" ] || fail "the service must return within $max_outage seconds"
}

# check_cases checks that the database has exactly the acknowledged cases, that no number was ever issued twice,
# and that the audit passes.
check_cases() {
  local twice
  twice=$(sort "$work/acknowledged" "$work/discarded" | uniq -d)
  [ -z "$twice" ] || fail "these numbers were issued twice: $twice"
  motcua case list --json | jq -r '.cases[].number' | sort >"$work/stored"
  sort "$work/acknowledged" | diff - "$work/stored" || fail "the acknowledged cases (<) differ from the stored ones (>)"
  motcua audit replay >"$work/output" 2>&1 || fail "the audit: $(cat "$work/output")"
}

## The test

set_up() {
  local host
  create_machines
  for host in "${servers[@]}"; do
    systemctl --quiet --root "$work/$host" mask etcd postgresql pgbackrest # all machines have the same image
  done
  for host in db1 db2 db3; do
    systemctl --quiet --root "$work/$host" mask haproxy keepalived
  done
  for host in "${machines[@]}"; do
    boot "$host"
  done
  for host in "${machines[@]}"; do
    await_boot "$host"
  done
  for host in "${servers[@]}"; do
    install_motcua "$host"
  done
  follow 'Create certificates and passwords'
  on app1 "cd machines; openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=$public_name -CA ca.crt -CAkey ca.key -keyout public.key \
    -out public.crt -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:$public_name 2>/dev/null
    cat public.crt public.key | tee app1/public.pem >app2/public.pem"
  for host in "${machines[@]}"; do
    cp -rp "$work/app1/root/machines/$host" "$work/$host/root/province"
  done
  rm -r "$work/app1/root/machines"
  follow 'Start etcd'
  follow 'Configure Patroni'
  sed -i 's/mode: required/mode: "off"/' "$work"/db?/etc/patroni/config.yml # as the guide says for containers
  follow 'Start PostgreSQL'
  follow 'Create the database'
  follow 'Keep the access log'
  follow 'Start motcua'
  follow 'Start the load balancer'
  follow 'Schedule backups'
  follow 'Make a backup'
  token=$(motcua token new --as diep 2>/dev/null)
  touch "$work/discarded"
}

# lose_server cuts the power of the machine that has the floating address, and with it a server and a load balancer.
lose_server() {
  local lost=app1
  on app1 "ip address | grep -qwF $floating" || lost=app2
  open_desks
  say "The server $lost loses its power"
  touch "$work/server-lost"
  cut_power "$lost"
  await_service
  boot "$lost"
  await "$lost is ready" on "$lost" 'curl -sf http://127.0.0.1:8081/readyz && systemctl is-active haproxy keepalived'
  close_desks 'Loss and return of a server'
  rm "$work/server-lost"
}

# check_log checks that a read is logged, and that the log has no rate limit. By default, the journal takes 10,000 lines
# in 30 seconds, or up to six times as many on a large disk.
check_log() {
  local host
  request "/cases/$(head -n 1 "$work/acknowledged")" -f >/dev/null
  for host in "${servers[@]}"; do
    on "$host" 'journalctl --namespace motcua --sync; journalctl --namespace motcua --output cat'
  done >"$work/log"
  grep -qF 'personal values were read' "$work/log" || fail 'the log lacks the read'

  on app1 'systemd-run --quiet --wait --unit flood --property LogNamespace=motcua seq 70000; journalctl --namespace motcua --sync'
  await 'the log has every line' on app1 'journalctl --namespace motcua --identifier seq --output cat | cmp - <(seq 70000)'
  say '== The log has the read, and all 70,000 lines of a burst'
}

# restore_attachments loses and restores a case's file, and checks that the backups do not hold plain text.
restore_attachments() {
  local marker='a confidential declaration'
  on app1 "echo '%PDF-1.4 $marker' >/var/lib/motcua/scan.pdf; chmod 644 /var/lib/motcua/scan.pdf"
  motcua case open birth-registration --as diep --set requester=An --set child_name=Binh --doc declaration=scan.pdf --json |
    jq -er .number >>"$work/acknowledged"
  grep -rqF "$marker" "$work/attachments" || fail 'the attachment was not stored'
  on app1 back-up-files
  ! grep -rqE "$marker|backrest-format" "$work/backups" || fail 'a backup is not encrypted'

  mv "$work/attachments/motcua" "$work/lost"
  follow 'Restore the attachments'
  diff -r "$work/lost" "$work/attachments/motcua" || fail 'the restored attachments differ'
  say '== The attachments are restored from an encrypted backup'
}

change_passwords() {
  local old
  old=$(on app1 '. /root/province/owner.sh; printenv MOTCUA_DB')
  follow "Change the database's passwords"
  await 'both standbys replicate' has_two_standbys
  ! on app1 "motcua case list --db '$old'" >/dev/null 2>&1 || fail 'the old password still works'
  open_desks
  close_desks 'After the change of passwords'
}

lose_primary() {
  local old
  old=$(member primary)
  open_desks
  say "The primary $old loses its power"
  cut_power "$old"
  close_desks 'Failover'
  open_desks
  boot "$old"
  await "$old is a standby" has_two_standbys
  follow 'When a machine fails' "$old"
  close_desks 'Return of the old primary'
}

switch_over() {
  local old
  old=$(member primary)
  open_desks
  follow 'Switch over' db1
  await "$old is a standby" has_two_standbys
  [ "$(member primary)" != "$old" ] || fail "$old is still the primary"
  close_desks 'Switchover'
}

rebuild_standby() {
  open_desks
  follow 'Rebuild a standby' "$(member async)"
  await 'the standby is rebuilt' has_two_standbys
  close_desks 'Rebuilding'
}

is_token_refused() { [ "$(request /cases -o /dev/null -w '%{http_code}')" = 401 ]; }

# restore restores the database to the time in $target. The file "kept" lists the cases that existed then. The only
# backup is older than the failover and the switchover, so the recovery has to replay both.
restore() {
  local name
  follow 'Restore to a point in time'
  follow 'Start PostgreSQL'
  follow 'Make a backup'
  follow 'Record the restore'
  grep -vxFf "$work/kept" "$work/acknowledged" >"$work/discarded"
  cp "$work/kept" "$work/acknowledged"
  check_cases
  sleep 3 # the load balancer checks each server twice before it uses it again
  for name in "${desk_names[@]}"; do
    [ "$(open_case "$name" early)" = 503 ] || fail "$name is served before the approval"
    grep -q awaiting_approval "$work/$name.json" || fail "$name is not told to await approval: $(cat "$work/$name.json")"
  done
  say "== Restore: the $(wc -l <"$work/kept") earlier cases are present, the $(wc -l <"$work/discarded") later ones are gone, and approval is awaited"
  follow 'Approve the restore'
  await 'the token from before the restore is revoked' is_token_refused
  token=$(motcua token new --as diep 2>/dev/null)
  open_desks
  close_desks 'After the approval'
}

# configure_watchdog checks only that systemd accepts the settings. It must run last: a container has no watchdog
# device, so Patroni cannot start again afterwards.
configure_watchdog() {
  local host
  follow 'Enable the watchdog'
  for host in db1 db2 db3; do
    on "$host" 'systemctl show patroni --property ExecStartPre | grep -q softdog' || fail "Patroni on $host would start without a watchdog"
  done
}

rehearse() {
  local missed
  trap '[ $? = 0 ] || show_logs' EXIT
  set_up
  lose_server
  check_log
  lose_primary
  switch_over
  target=$(TZ=ICT-7 date '+%F %T.%6N+07')
  cp "$work/acknowledged" "$work/kept"
  rebuild_standby
  restore
  restore_attachments
  change_passwords
  configure_watchdog
  blocks 'Install the packages' >>"$work/followed" # build_image runs these blocks
  missed=$(comm -23 <(blocks | sort) <(sort -u "$work/followed"))
  [ -z "$missed" ] || fail "the test does not run the blocks at these lines of failover.md: $missed"
}

clean_up() {
  rm -rf --one-file-system "$work"
  find "${groups[@]}" -type d -delete
}

installation=$(for line in $(blocks 'Install the packages'); do block "$line"; done)
image=/var/cache/motcua-failover/$(sha256sum <<<"$installation" | cut -c 1-12)
[ -d "$image" ] || build_image
work=${2:-$(mktemp -d /var/tmp/motcua-failover.XXXXXX)}
# Each machine's systemd needs its own control group. A host with cgroup v1 can have two hierarchies to create it in.
mapfile -t groups < <(findmnt -nro TARGET -t cgroup2; findmnt -nro TARGET -t cgroup -O name=systemd)
groups=("${groups[@]/%//${work##*/}}")

# The script starts itself again in new namespaces, so that no process, mount or network outlives it.
if [ $# = 1 ]; then
  trap clean_up EXIT
  mkdir "${groups[@]}"
  unshare --mount --net --pid --mount-proc --kill-child "$0" "$program" "$work"
else
  rehearse
fi
