# Defines the Debian package. build.sh sets the variables, and runs nfpm in the root of the repository.
name: motcua
version: ${VERSION}
arch: ${ARCH}
section: web
priority: optional
maintainer: The motcua authors <motcua@users.noreply.github.com>
homepage: https://github.com/motcua/motcua
license: Apache-2.0
description: |-
  workflow engine for the one-stop desks of Vietnamese public administration
  motcua keeps the cases of administrative procedures, with their time limits
  in working time. It says who holds a case, what they owe, and by when.
depends: [passwd]
recommends: [ca-certificates]
contents:
  - {src: "${STAGE}/motcua", dst: /usr/bin/motcua, expand: true}
  - {src: cmd/motcua/release/motcua.service, dst: /lib/systemd/system/motcua.service}
  - {src: cmd/motcua/release/motcua.yaml, dst: /etc/motcua/motcua.yaml, type: config}
  - {src: cmd/motcua/release/environment, dst: /etc/motcua/environment, type: config, file_info: {mode: 0600}}
  - {src: cmd/internal/server/alerts.yaml, dst: /usr/share/motcua/alerts.yaml}
  - {src: "${STAGE}/doc", dst: /usr/share/doc/motcua, type: tree, expand: true}
  # The commands in failover.md copy these files from here.
  - {src: "${STAGE}/doc/cmd/motcua/docs/deploy", dst: /usr/share/doc/motcua/docs/deploy, type: tree, expand: true}
  - {src: "${STAGE}/man/*.1.gz", dst: /usr/share/man/man1/, expand: true}
  - {src: LICENSE, dst: /usr/share/doc/motcua/copyright}
  - {src: "${STAGE}/NOTICES.txt", dst: /usr/share/doc/motcua/NOTICES.txt, expand: true}
scripts:
  postinstall: cmd/motcua/release/postinst
  preremove: cmd/motcua/release/prerm
