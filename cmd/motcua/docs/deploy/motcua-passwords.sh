#!/bin/bash
# Restarts motcua with the passwords in /root/province. Run it on app1 and app2, one after the other.
# See failover.md.
set -e

cd /root/province
sed -i "s|//motcua_node:[^@]*@|//motcua_node:$(cat motcua_node.password)@|" /etc/motcua/environment
sed -i "s|//motcua:[^@]*@|//motcua:$(cat motcua.password)@|" owner.sh
systemctl restart motcua
curl -fsS --retry 9 --retry-connrefused http://127.0.0.1:8081/readyz
