# A child case that may return a value to its parent, and may need the applicant.
language: 1
procedure: survey
version: 1
title: Survey
legal: {basis: [Building Act]}
roles: {fire: Fire brigade}
documents: {sketch: Sketch}
data:
  floors: {type: integer, title: Floors}
  amount: {type: money, title: Tax}
open: {title: Ask, by: parent, needs: [floors], to: visit}
everywhere:
  recall: {title: Recall, by: parent, to: recalled}
states:
  visit:
    owner: fire
    duty: Visit the site
    within: 5 working days
    transitions:
      report: {title: Report, needs: ["amount?"], to: done}
      ask: {title: Ask the applicant, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
  supplement:
    owner: fire
    duty: Wait for the sketch
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Supplied, by: fire, needs: ["sketch?"], to: visit}
  done: {title: Done, outcome: done}
  recalled: {title: Recalled, outcome: cancelled}
