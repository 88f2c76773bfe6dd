# Patroni for a province. This part is the same on all three machines. patroni.sh adds each machine's
# name, addresses and passwords.
scope: motcua

# Patroni reads this section only when it creates the cluster. Change it later with "patronictl edit-config".
bootstrap:
  dcs:
    ttl: 30 # an unreachable primary is replaced after this many seconds
    loop_wait: 10
    retry_timeout: 10
    synchronous_mode: true # promote only a standby that has every acknowledged command
    synchronous_mode_strict: true # never acknowledge a command that only one machine has
    postgresql:
      use_pg_rewind: true # an old primary returns as a standby
      parameters:
        max_connections: 200
        wal_keep_size: 4GB # lets a standby catch up after an absence
        archive_mode: "on"
        archive_command: pgbackrest --stanza=motcua archive-push %p
        archive_timeout: 1min
        autovacuum_naptime: 10s
        checkpoint_timeout: 15min
        max_wal_size: 4GB
        wal_compression: lz4
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums

postgresql:
  listen: 0.0.0.0:5432
  bin_dir: /usr/lib/postgresql/15/bin
  data_dir: /var/lib/postgresql/motcua
  use_unix_socket: true
  authentication:
    superuser: {username: postgres}
    replication: {username: replicator}
  basebackup:
    checkpoint: fast
  parameters:
    unix_socket_directories: /var/run/postgresql
    ssl: "on"
    ssl_cert_file: /etc/patroni/host.crt
    ssl_key_file: /etc/patroni/host.key
  pg_hba:
    - local all postgres peer
    - hostssl replication replicator all scram-sha-256
    - hostssl all all all scram-sha-256

watchdog:
  mode: required # resets a primary whose Patroni hangs, before another machine is promoted
