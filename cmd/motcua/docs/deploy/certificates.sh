#!/bin/bash
# Creates a certificate authority, a certificate for each machine, and the passwords, in /root/machines. Run it on app1.
# See failover.md.
set -e

mkdir -m 700 /root/machines
cd /root/machines
certify() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 3650 "$@"; }
certify -subj '/CN=motcua province' -keyout ca.key -out ca.crt
for name in postgres replicator motcua motcua_node pgbackrest restic; do
  openssl rand -hex 24 > "$name.password"
done
for host in db1 db2 db3 app1 app2; do
  mkdir -m 700 "$host"
  certify -subj "/CN=$host" -CA ca.crt -CAkey ca.key -keyout "$host/host.key" -out "$host/host.crt" \
    -addext basicConstraints=CA:FALSE -addext "subjectAltName=DNS:$host,DNS:localhost"
  cp ca.crt motcua.password motcua_node.password /usr/share/doc/motcua/docs/deploy/* "$host"
  case $host in
    db*) cp postgres.password replicator.password pgbackrest.password "$host" ;;
    app*) cp restic.password "$host" ;;
  esac
done
