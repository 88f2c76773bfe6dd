# A permit with every way to send a case away.
language: 1
procedure: kiosk
version: 1
title: Kiosk permit
legal: {basis: [Bylaw 9]}
roles: {clerk: Clerk, examiner: Examiner, signer: Signer, survey: Survey office, police: Police}
documents: {plan: Plan, draft: Draft}
data: {width: {type: string, title: Width}, owner: {type: string, personal: true, title: Owner}}
timers: {decision: {title: Time to decide, within: 30 working days, basis: [Bylaw 9], paused_in: [papers]}}
open: {title: Receive, by: clerk, needs: [plan, "width?"], to: examine}
everywhere:
  withdraw: {title: Withdraw, by: [applicant, clerk], to: withdrawn}
states:
  examine:
    owner: examiner
    duty: Examine
    within: 48 working hours
    transitions:
      submit: {title: Submit, needs: ["draft?", "width?", "owner?"], to: sign}
      mark: {title: Mark the plan, needs: [plan]}
      refer: {title: Have it measured, to: measure}
      consult: {title: Consult, to: opinion}
      request: {title: Ask for papers, needs: [reason, lacks], issues: supplement_request, to: papers}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: refused}
  measure:
    owner: examiner
    at: survey
    duty: Measure
    within: 48 working hours
    transitions:
      measured: {title: Measured, to: sign}
      back: {title: Send back, needs: [reason], sends_back: true, to: examine}
  opinion:
    owner: examiner
    duty: Wait for the police
    waits_for: child
    within: 48 working hours
    opens: {safety: {at: police, within: 48 working hours}}
    transitions: {answered: {title: Answered, after: all children, to: examine}}
  papers:
    owner: clerk
    duty: Wait for papers
    waits_for: applicant
    within: 30 days
    transitions: {supplied: {title: Supplied, by: [applicant, clerk], needs: ["plan?"], to: examine}}
  sign:
    owner: signer
    duty: Sign
    within: 8 working hours
    transitions:
      sign: {title: Sign, issues: result, to: granted}
      back: {needs: [reason], sends_back: true, to: examine}
  granted: {title: Granted, outcome: done}
  refused: {title: Refused, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
