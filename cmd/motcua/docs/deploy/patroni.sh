#!/bin/bash
# Deletes the PostgreSQL cluster of Debian's package, and configures Patroni and pgBackRest. Run it on db1, db2 and db3.
# See failover.md.
set -e

pg_dropcluster --stop 15 main
systemctl mask postgresql
cd /root/province
install -o postgres -m 600 -t /etc/patroni ca.crt host.crt host.key
install -g postgres -m 640 pgbackrest.conf /etc/pgbackrest.conf
sed -i "s/^repo1-cipher-pass=.*/repo1-cipher-pass=$(cat pgbackrest.password)/" /etc/pgbackrest.conf
install -m 644 patroni.yml /etc/patroni/config.yml
cat >> /etc/patroni/config.yml <<END

name: $(hostname)
etcd3:
  hosts: db1:2379,db2:2379,db3:2379
  protocol: https
  cacert: /etc/patroni/ca.crt
  cert: /etc/patroni/host.crt
  key: /etc/patroni/host.key
restapi:
  listen: 0.0.0.0:8008
  connect_address: $(hostname):8008
  cafile: /etc/patroni/ca.crt
  certfile: /etc/patroni/host.crt
  keyfile: /etc/patroni/host.key
  verify_client: optional # reading the state needs no certificate, but changing it does
END
install -m 600 /dev/stdin /etc/patroni_env.conf <<END
PATRONI_POSTGRESQL_CONNECT_ADDRESS=$(hostname):5432
PATRONI_SUPERUSER_PASSWORD=$(cat postgres.password)
PATRONI_SUPERUSER_SSLMODE=verify-ca
PATRONI_SUPERUSER_SSLROOTCERT=/etc/patroni/ca.crt
PATRONI_REPLICATION_PASSWORD=$(cat replicator.password)
PATRONI_REPLICATION_SSLMODE=verify-ca
PATRONI_REPLICATION_SSLROOTCERT=/etc/patroni/ca.crt
END
