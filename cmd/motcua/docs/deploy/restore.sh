#!/bin/bash
# Restores the database to the time in its argument, and stops PostgreSQL again. Run it on db1.
# See failover.md.
set -e
target=${1:?give the time to restore to}

runuser -l postgres -c 'bash -e' <<END
export PGDATA=/var/lib/postgresql/motcua
pgbackrest --stanza=motcua --type=time --target='$target' --target-action=promote restore
/usr/lib/postgresql/15/bin/pg_ctl start --timeout 86400 --log restore.log -o '-c listen_addresses= -c hot_standby=off'
until pg_isready; do /usr/lib/postgresql/15/bin/pg_ctl status > /dev/null; sleep 1; done
psql -c 'alter system reset all'    # removes the settings for the recovery
/usr/lib/postgresql/15/bin/pg_ctl stop --timeout 3600
END
