language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [Decree 1]}
roles: {desk: Desk, expert: Expert, signer: Signer, clerk: Clerk, fire: Fire service, roads: Roads office}
documents: {plan: Plan}
timers:
  legal:
    title: Time limit
    basis: [Decree 1]
    within: 88 working hours
    starts: [check, examine]
    stops: [lacking, collect, collect_refusal]
open: {title: Receive, by: desk, issues: receipt, to: check}
everywhere:
  withdraw: {title: Withdraw, by: [applicant, desk], except: [collect, collect_refusal], to: withdrawn}
states:
  check:
    owner: desk
    duty: Check
    within: 8 working hours
    transitions:
      pass: {title: Pass on, to: examine}
  examine:
    owner: expert
    duty: Examine
    within: 32 working hours
    transitions:
      submit: {title: Submit, to: sign}
      consult: {title: Consult, to: opinions}
      refer: {title: Refer to the tax office, to: tax}
      ask: {title: Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
      prolong: {title: Prolong, needs: [reason], at_most: 1, extends: {legal: 16 working hours}}
      suspend: {title: Suspend, needs: [reason], at_most: 1, suspends: Until the court has decided}
  opinions:
    owner: expert
    duty: Await the opinions
    waits_for: child
    within: 24 working hours
    opens:
      fire: {at: fire, within: 24 working hours}
      roads: {at: roads, within: 24 working hours}
    transitions:
      answered: {title: Answered, after: all children, to: sign}
      proceed: {title: Proceed without them, to: sign}
  tax:
    owner: expert
    duty: Await the tax office
    waits_for: agency
    agency: tax office
    within: 24 working hours
    transitions:
      assessed: {title: Assessed, to: sign}
  lacking:
    owner: desk
    duty: Await the plan
    waits_for: applicant
    within: 60 days
    transitions:
      supplied: {title: Supplied, by: [applicant, desk], needs: ["plan?"], to: examine}
      lapse: {title: Never supplied, after: expiry, to: lapsed}
  sign:
    owner: signer
    duty: Sign
    within: 16 working hours
    transitions:
      sign: {title: Sign, to: stamp}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: collect_refusal}
      back: {title: Send back, needs: [reason], sends_back: true, to: examine}
  stamp:
    owner: clerk
    duty: Stamp
    within: 8 working hours
    transitions:
      issue: {title: Issue, issues: result, to: collect}
  collect:
    owner: desk
    duty: Hand the licence over
    waits_for: applicant
    within: It may be collected at any time
    transitions:
      give: {title: Hand over, to: granted}
      reissue: {title: Reissue, needs: [reason], sends_back: true, to: examine}
  collect_refusal:
    owner: desk
    duty: Hand the refusal over
    waits_for: applicant
    within: It may be collected at any time
    transitions:
      give: {to: refused}
  granted: {title: Granted, outcome: done}
  refused: {title: Refused, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
  lapsed: {title: Lapsed, outcome: lapsed}
