# An offer for which the applicant must come to the desk.
language: 1
procedure: copy
version: 1
title: Certified copy
legal: {basis: [Records Act]}
roles: {clerk: Clerk}
open: {title: Receive, by: clerk, issues: receipt, to: certify}
states:
  certify:
    owner: clerk
    duty: Certify the copy
    within: 1 working day
    transitions:
      certify: {title: Certify, issues: result, to: certified}
  certified: {title: Certified, outcome: done}
