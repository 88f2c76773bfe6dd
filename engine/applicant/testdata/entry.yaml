# A child in which the applicant has no move.
language: 1
procedure: entry
version: 1
title: SECRET entry in the register
legal: {basis: [Markets Act]}
roles: {surveyor: Surveyor}
documents: {signed: Extract}
open: {title: Ask, by: parent, to: enter}
states:
  enter:
    owner: surveyor
    duty: Enter the stall
    within: 5 working days
    transitions:
      finish: {title: Finish, needs: ["signed?"], issues: result, to: entered}
  entered: {title: Entered, outcome: done}
