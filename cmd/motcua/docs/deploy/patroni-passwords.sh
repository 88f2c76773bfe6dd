#!/bin/bash
# Restarts Patroni with the passwords in /root/province. Run it on db1, db2 and db3, one after another.
# See failover.md.
set -e

cd /root/province
sed -i -e "s/\(SUPERUSER_PASSWORD=\).*/\1$(cat postgres.password)/" \
  -e "s/\(REPLICATION_PASSWORD=\).*/\1$(cat replicator.password)/" /etc/patroni_env.conf
systemctl restart patroni
until curl -sf --cacert /etc/patroni/ca.crt https://localhost:8008/health; do sleep 1; done
