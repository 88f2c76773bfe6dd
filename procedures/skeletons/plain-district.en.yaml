# A district to start from. Edit the names, units and people, then load it with
#   motcua district load NAME.yaml
# Quote a text that has a comma, colon or bracket.
language: 1                  # version of the file format
district: NAME               # the district's id, which never changes
title: "NAME"
calendar: CALENDAR           # a built-in calendar, or a calendar file in the same folder
# sessions:                  # Saturday hours are counter hours: applicants see them, but they do not count towards time limits
#   - {days: sat, hours: ["09:00-12:00"]}
# closures:                  # days on which only this district is closed
#   - {date: "2026-10-09", title: Staff training, hours: ["13:00-17:00"]}   # leave out hours for the whole day

units:                       # offices, their heads, and their officers with their roles
  management:
    title: Management
    head: alice
    officers:
      alice: {name: Alice Archer, roles: [LEADERS]}   # an id may be an e-mail address
      bob: {name: Bob Barford, roles: [LEADERS]}
  reception:
    title: Customer services
    parent: management
    head: cara
    officers:
      cara: {name: Cara Carter, roles: [DESK]}
      dan: {name: Dan Dawson, roles: [DESK]}
  casework:
    title: Casework team
    parent: management
    head: eve
    officers:
      eve: {name: Eve Ellis, roles: [OFFICE]}
      fred: {name: Fred Foster, roles: [OFFICE, administrator]}   # an administrator maintains this file and grants access; an auditor has read-only access to everything

# leave:                     # officers who are away; the substitute is optional
#   - {officer: cara, from: "2026-12-24", to: "2026-12-31", substitute: dan}

roles:                       # for each role in the procedures, the units that do its work
ROLES
procedures:                  # the procedures that this district runs; change their versions with motcua catalogue adopt FILE
PROCEDURES
