language: 1
procedure: permit
version: 2
title: Street café permit
legal: {basis: [Bylaw 7]}
roles: {clerk: Clerk, inspector: Inspector}
data: {site: {type: string, title: Address}, full_name: {type: string, personal: true, title: Name}}
timers: {decision: {title: Time to decide, within: 7 working days, basis: [Bylaw 7]}}
open: {title: Receive, by: clerk, needs: [site, "full_name?"], to: check}
states:
  check:
    owner: clerk
    duty: Check the application
    within: 2 working days
    transitions: {validate: {title: Validate, to: inspect}}
  inspect:
    owner: inspector
    duty: Inspect the site
    within: 5 working days
    transitions:
      grant: {title: Grant, to: granted}
      send_back: {title: Send back, needs: [reason], sends_back: true, to: check}
  granted: {title: Granted, outcome: done}
