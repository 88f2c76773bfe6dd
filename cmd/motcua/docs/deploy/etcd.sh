#!/bin/bash
# Configures and starts etcd. Run it on db1, db2 and db3.
# See failover.md.
set -e

systemctl stop etcd
install -D -o etcd -m 600 -t /etc/etcd /root/province/{ca.crt,host.crt,host.key}
cat > /etc/default/etcd <<END
ETCD_NAME=$(hostname)
ETCD_DATA_DIR=/var/lib/etcd/motcua
ETCD_INITIAL_CLUSTER=db1=https://db1:2380,db2=https://db2:2380,db3=https://db3:2380
ETCD_AUTO_COMPACTION_RETENTION=1h
ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379
ETCD_ADVERTISE_CLIENT_URLS=https://$(hostname):2379
ETCD_CERT_FILE=/etc/etcd/host.crt
ETCD_KEY_FILE=/etc/etcd/host.key
ETCD_TRUSTED_CA_FILE=/etc/etcd/ca.crt
ETCD_CLIENT_CERT_AUTH=true
ETCD_LISTEN_PEER_URLS=https://0.0.0.0:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://$(hostname):2380
ETCD_PEER_CERT_FILE=/etc/etcd/host.crt
ETCD_PEER_KEY_FILE=/etc/etcd/host.key
ETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/ca.crt
ETCD_PEER_CLIENT_CERT_AUTH=true
END
systemctl start --no-block etcd
