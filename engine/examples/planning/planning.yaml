language: 1
procedure: planning
version: 1
title: Householder planning application
legal:
  basis: ["Town and Country Planning (Development Management Procedure) (England) Order 2015, articles 15 and 34"]
roles: {validator: Validation officer, planner: Planning officer, clerk: Committee clerk}
data:
  subject: {type: string, title: Proposal}
  site: {type: string, title: Site address}
  name: {type: string, personal: true, title: Applicant's name}
  title_number: {type: string, title: Land Registry title number}
timers:
  statutory:
    title: Time for a decision
    basis: ["Development Management Procedure Order 2015, article 34"]
    within: 8 weeks
    starts: [consultation]
    warn_at: [7 days before]
open: {title: Apply, by: [applicant, validator], needs: [subject, site, name], to: registry}
everywhere:
  withdraw: {title: Withdraw, by: [applicant], to: withdrawn}
states:
  registry:
    owner: validator
    duty: Look the site up in the Land Registry
    task: registry
    within: 24 hours
    transitions:
      found: {title: Title found, by: program, needs: [title_number], to: validation}
      unanswered: {title: No answer, after: expiry, to: validation}
  validation:
    owner: validator
    duty: Check that the application is complete
    within: 5 working days
    transitions:
      validate: {title: Validate, take_back: false, to: consultation}
      fee: {title: Record the fee, at_most: 1, take_back: false}
      reject: {title: Return as invalid, needs: [reason], issues: refusal, to: invalid}
  consultation:
    owner: planner
    duty: Let the neighbours comment
    waits_for: date
    within: 21 days
    transitions:
      close: {title: Consultation closed, after: expiry, to: assessment}
  assessment:
    owner: planner
    duty: Assess the proposal and decide
    within: 10 working days
    transitions:
      grant: {title: Grant, issues: result, to: granted}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: refused}
      refer: {title: Refer to the committee, to: committee}
      extend: {title: Agree an extension of time, needs: [reason], at_most: 2, extends: {statutory: 13 weeks}}
  committee:
    owner: clerk
    duty: Put it before the committee and record the decision
    within: 14 days
    transitions:
      grant: {issues: result, to: granted}
      refuse: {needs: [reason], issues: refusal, to: refused}
      defer: {title: Send back to the planner, needs: [reason], sends_back: true, to: assessment}
  granted: {title: Permission granted, outcome: done}
  refused: {title: Permission refused, outcome: refused}
  invalid: {title: Returned as invalid, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
