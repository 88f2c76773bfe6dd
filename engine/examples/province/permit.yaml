language: 1
procedure: permit
version: 1
title: Skip permit
legal: {basis: ["Highways Act 1980, section 139"]}
roles: {clerk: Clerk}
open: {title: Receive, by: clerk, to: received}
states:
  received:
    owner: clerk
    duty: Check the application
    within: 5 working days
    transitions:
      grant: {title: Grant, to: granted}
  granted: {title: Granted, outcome: done}
