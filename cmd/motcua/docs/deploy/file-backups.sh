#!/bin/bash
# Schedules restic's backups of the attachments and the access log. Run it on app1 and app2.
# See failover.md.
set -e

install -m 600 /root/province/restic.password /etc/motcua/restic.password
install /dev/stdin /usr/local/bin/motcua-restic <<'END'
#!/bin/sh
exec restic --repo /mnt/backups/restic --password-file /etc/motcua/restic.password "$@"
END
install /dev/stdin /usr/local/bin/back-up-files <<'END'
#!/bin/sh -e
motcua-restic backup --quiet --tag attachments /mnt/attachments/motcua
motcua-restic backup --quiet --tag log /var/log/journal/*.motcua
END
cat > /etc/cron.d/motcua <<END
PATH=/usr/local/bin:/usr/bin
0 * * * * root back-up-files
END
