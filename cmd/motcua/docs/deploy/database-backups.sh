#!/bin/bash
# Schedules pgBackRest's backups, which only the primary makes. Run it on db1, db2 and db3.
# See failover.md.
set -e

install /dev/stdin /usr/local/bin/back-up-primary <<'END'
#!/bin/sh -e
cd /
is_standby=$(psql -XAtc 'select pg_is_in_recovery()')
[ "$is_standby" = t ] || pgbackrest --stanza=motcua --type="$1" backup
END
cat > /etc/cron.d/motcua <<END
0 1 * * 0   postgres /usr/local/bin/back-up-primary full
0 1 * * 1-6 postgres /usr/local/bin/back-up-primary diff
END
