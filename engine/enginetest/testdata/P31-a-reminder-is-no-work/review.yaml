language: 1
procedure: review
version: 1
title: Review
legal: {basis: [Act]}
roles: {desk: Desk}
open: {title: Receive, by: desk, to: check}
states:
  check:
    owner: desk
    duty: Check
    within: 2 working days
    transitions:
      remind: {title: Reminder, after: every 3 working days}
      halt: {title: Halt, needs: [reason], suspends: 1 working day}
      grant: {title: Grant, to: done}
  done: {title: Done, outcome: done}
