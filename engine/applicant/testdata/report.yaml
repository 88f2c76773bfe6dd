# A confidential procedure.
language: 1
procedure: report
version: 1
title: Report of misconduct
confidential: true
legal: {basis: [Disclosure Act]}
roles: {clerk: Clerk}
documents: {proof: Proof}
open: {title: Report, by: [applicant, clerk], issues: receipt, to: check}
states:
  check:
    owner: clerk
    duty: Look into it
    within: 5 working days
    transitions:
      request: {title: Ask for more, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: refused}
      uphold: {title: Uphold, issues: result, to: upheld}
  lacking:
    owner: clerk
    duty: Await the documents
    waits_for: applicant
    within: 10 days
    transitions:
      supplied: {title: Send, by: [applicant, clerk], needs: ["proof?"], to: check}
  upheld: {title: Upheld, outcome: done}
  refused: {title: Refused, outcome: refused}
