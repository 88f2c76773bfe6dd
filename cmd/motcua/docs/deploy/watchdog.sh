#!/bin/bash
# Gives Patroni a watchdog device. Run it on db1, db2 and db3, unless they are containers.
# See failover.md.
set -e

install -D -m 644 /dev/stdin /etc/systemd/system/patroni.service.d/watchdog.conf <<END
[Service]
ExecStartPre=+/sbin/modprobe softdog
ExecStartPre=+/bin/chown postgres /dev/watchdog
END
systemctl daemon-reload
