# A district to start from. Edit the names, units and people, then load it with
#   motcua district load NAME.yaml
# This file is for Viet Nam. For another country, first run “motcua calendar new local --zone Europe/Paris”, or pass --calendar england.
# Write a text as “Vietnamese | English”, or once for both languages. Quote a text that has a comma, colon or bracket.
language: 1                  # version of the file format
district: NAME               # the district's id, which never changes
title: "NAME"
calendar: CALENDAR           # a built-in calendar (vietnam, weekdays), or a calendar file in the same folder
# sessions:                  # Saturday hours are counter hours: applicants see them, but they do not count towards time limits
#   - {days: sat, hours: ["08:00-12:00"]}
# closures:                  # days on which only this district is closed
#   - {date: "2026-10-10", title: Festival of the ward, hours: ["13:00-17:00"]}   # leave out hours for the whole day

units:                       # offices, their heads, and their officers with their roles
  ubnd: {title: Ủy ban nhân dân phường | People's Committee of the ward, level: commune, head: anh}
  lanh-dao:
    title: Lãnh đạo Ủy ban nhân dân | Leaders of the Committee
    parent: ubnd
    level: commune
    head: anh
    officers:
      anh: {name: Nguyễn Thị Anh, roles: [LEADERS]}   # or just anh: [LEADERS]
      bach: {name: Lê Văn Bách, roles: [LEADERS]}
  trung-tam:
    title: Trung tâm Phục vụ hành chính công | Public administration service centre
    parent: ubnd
    level: commune
    head: diep
    officers:
      diep: {name: Trần Thị Diệp, roles: [DESK]}
      em: {name: Phạm Văn Em, roles: [DESK]}
  van-phong:
    title: Văn phòng HĐND và UBND | Office of the People's Council and Committee
    parent: ubnd
    level: commune
    head: hanh
    officers:
      hanh: {name: Đỗ Thị Hạnh, roles: [OFFICE]}
      ich: {name: Vũ Văn Ích, roles: [OFFICE, administrator]}   # an administrator maintains this file and grants access; an auditor has read-only access to everything

# leave:                     # officers who are away; the substitute is optional
#   - {officer: diep, from: "2026-12-24", to: "2026-12-31", substitute: em}

roles:                       # for each role in the procedures, the units that do its work
ROLES
procedures:                  # the procedures that this district runs; change their versions with motcua catalogue adopt FILE
PROCEDURES
