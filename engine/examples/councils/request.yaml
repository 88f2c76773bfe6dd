language: 1
procedure: request
version: 1
title: Request for information
legal: {basis: [Freedom of Information Act 2000]}
roles: {clerk: Clerk}
data:
  subject: {type: string, title: Subject}
timers:
  legal: {title: Time to answer, basis: [Freedom of Information Act 2000 s.10], within: 20 working days}
open: {title: Receive, by: clerk, needs: [subject], to: search}
states:
  search:
    owner: clerk
    duty: Search the records
    within: 10 working days
    transitions:
      disclose: {title: Disclose, issues: result, to: disclosed}
  disclosed: {title: Disclosed, outcome: done}
