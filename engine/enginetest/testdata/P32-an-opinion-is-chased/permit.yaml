language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Act]}
roles: {desk: Desk, fire: Fire brigade}
open: {title: Receive, by: desk, to: consult}
states:
  consult:
    owner: desk
    duty: Await the opinion
    waits_for: child
    within: 10 working days
    warn_at: every week after
    opens:
      fire: {at: fire, within: 5 working days, warn_at: [1 working day before, every 3 working days after]}
    transitions:
      answered: {title: Answered, after: all children, to: done}
  done: {title: Done, outcome: done}
