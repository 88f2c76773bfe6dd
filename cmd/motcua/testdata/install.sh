#!/usr/bin/env bash
# Follows the section Install of docs/operations.md, in a copy of this Debian machine that exists only in memory.
#
# Usage, as root: install.sh PACKAGE. "./test.sh release" does that.
#
# No systemd runs in the copy, so "--now" is left out: the service is enabled but not started. failover.sh starts it.
set -euo pipefail

# Mounts in a namespace of their own end with the script.
[ -n "${MOTCUA_UNSHARED:-}" ] || MOTCUA_UNSHARED=1 exec unshare --mount "$0" "$@"

top=$(realpath "$(dirname "$0")/../../..")
commands=$(sed -n '/^## Install$/,/^## /p' "$top/cmd/motcua/docs/operations.md" | awk '/^```/ { inside = !inside; next } inside')
package=$(grep -o 'motcua_.*\.deb' <<<"$commands")

mount -t tmpfs scratch /run
root=/run/root
mkdir "$root" /run/upper /run/work
mount -t overlay copy -o lowerdir=/,upperdir=/run/upper,workdir=/run/work "$root"
mount --rbind /dev "$root/dev"
mount --rbind /proc "$root/proc"
cp "$1" "$root/root/$package"
cp "$top/procedures/districts/phuong-hoan-kiem.yaml" "$root/srv/my-ward.yaml"

# inside COMMANDS runs them in the copy, as root and in root's home folder.
inside() {
  chroot "$root" env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin bash -ec "cd; $1" </dev/null
}

inside "${commands/enable --now/enable}"
inside 'systemctl is-enabled motcua'
inside 'runuser -u motcua -- motcua district show phuong-hoan-kiem --db /var/lib/motcua/motcua.db >/dev/null'
