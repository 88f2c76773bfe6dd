#!/bin/bash
# Configures and starts HAProxy and keepalived. Run it on app1 and app2, with the floating address as its argument.
# See failover.md.
set -e
floating=${1:?give the floating address}

cd /root/province
install -m 600 -t /etc/haproxy ca.crt public.pem haproxy.cfg
cat > /etc/keepalived/keepalived.conf <<END
global_defs {
  enable_script_security
  script_user root
}
vrrp_script haproxy {
  script "/usr/bin/systemctl is-active --quiet haproxy"
}
vrrp_instance motcua {
  interface $(ip route get "${floating:?}" | grep -oP 'dev \K\S+')
  virtual_router_id 51
  virtual_ipaddress {
    $floating
  }
  track_script {
    haproxy
  }
}
END
systemctl restart haproxy keepalived
