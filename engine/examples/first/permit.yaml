language: 1
procedure: permit
version: 1
title: Skip permit
legal: {basis: ["Highways Act 1980, section 139"]}
roles: {clerk: Clerk, inspector: Highways inspector}
data:
  site: {type: string, title: Where the skip will stand}
timers: {decision: {title: Time to decide, within: 7 working days, basis: [Bylaw 7]}}
open: {title: Receive, by: clerk, needs: [site], to: received}
states:
  received:
    owner: clerk
    duty: Check the application
    within: 2 working days
    transitions:
      validate: {title: Validate, to: inspection}
  inspection:
    owner: inspector
    duty: Inspect the site and decide
    within: 5 working days
    transitions:
      grant: {title: Grant, issues: result, to: granted}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: refused}
  granted: {title: Granted, outcome: done}
  refused: {title: Refused, outcome: refused}
