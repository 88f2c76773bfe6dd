# An internal task.
language: 1
procedure: chore
version: 1
title: SECRET chore
legal: {basis: [Standing orders]}
roles: {clerk: Clerk}
open: {title: Assign, by: clerk, to: work}
states:
  work:
    owner: clerk
    duty: Do it
    within: 1 working day
    transitions:
      finish: {title: Finish, to: finished}
  finished: {title: Finished, outcome: done}
