language: 1
procedure: renewal
version: 1
title: Renewal
legal: {basis: [Act]}
roles: {desk: Desk}
documents: {form: Form}
open: {title: Receive, by: desk, needs: ["form?"], to: check}
states:
  check:
    owner: desk
    duty: Check
    within: 60 days
    transitions:
      invite: {title: Invite, to: wait}
      ask: {title: Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
  wait:
    owner: desk
    duty: Wait
    waits_for: applicant
    within: 35 days
    transitions:
      chase: {title: Reminder, after: every 7 days, issues: notice}
      renew: {title: Renew, choose: [{when: count.chase != 4, refuse: Wrong number of reminders}, {to: done}]}
      lapse: {title: Lapse, after: expiry, to: lapsed}
  lacking:
    owner: desk
    duty: Wait
    waits_for: applicant
    within: 35 days
    transitions:
      nudge: {title: Please send it, after: every day, at_most: 3, issues: notice}
      supplied: {title: Supplied, needs: [form], to: check}
  done: {title: Done, outcome: done}
  lapsed: {title: Lapsed, outcome: lapsed}
