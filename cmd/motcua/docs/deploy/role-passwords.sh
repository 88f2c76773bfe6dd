#!/bin/bash
# Gives PostgreSQL's roles the passwords in /root/province. Run it on db1, db2 and db3; only the primary acts.
# See failover.md.
set -e

cd /
if [ "$(runuser -u postgres -- psql -XAtc 'select pg_is_in_recovery()')" = f ]; then
  for role in postgres replicator motcua motcua_node; do
    echo "alter role $role password '$(cat /root/province/$role.password)';"
  done | runuser -u postgres -- psql -v ON_ERROR_STOP=1
fi
