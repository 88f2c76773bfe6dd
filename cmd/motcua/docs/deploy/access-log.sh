#!/bin/bash
# Gives motcua a journal of its own, without a rate limit. Run it on app1 and app2.
# See failover.md.
set -e

cat > /etc/systemd/journald@motcua.conf <<END
[Journal]
Storage=persistent
RateLimitBurst=0
MaxRetentionSec=2year
SystemMaxUse=20G
SystemMaxFiles=1000
END
install -D -m 644 /dev/stdin /etc/systemd/system/motcua.service.d/log.conf <<END
[Service]
LogNamespace=motcua
END
