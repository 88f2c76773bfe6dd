#!/usr/bin/env bash
# Tests the Debian package by running the commands in the section "Install" of docs/operations.md. They run in an
# in-memory overlay of this Debian machine, so the machine itself is not changed.
#
# Usage, as root: install.sh PACKAGE. "./test.sh release" does that.
#
# systemd does not run in the overlay, so the script drops "--now" and only enables the service. failover.sh tests
# that the service starts.
set -euo pipefail

# Restart in a new mount namespace, so that the mounts disappear when the script ends.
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

# inside COMMANDS runs shell commands in the overlay, as root and in root's home folder.
inside() {
  chroot "$root" env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin bash -ec "cd; $1" </dev/null
}

inside "${commands/enable --now/enable}"
inside 'systemctl is-enabled motcua'
inside 'runuser -u motcua -- motcua district show phuong-hoan-kiem --db /var/lib/motcua/motcua.db >/dev/null'
