# A child case that may return a value to its parent.
language: 1
procedure: survey
version: 1
title: Survey
legal: {basis: [Building Act]}
roles: {fire: Fire brigade}
data:
  floors: {type: integer, title: Floors}
  amount: {type: money, title: Tax}
open: {title: Ask, by: parent, needs: [floors], to: visit}
states:
  visit:
    owner: fire
    duty: Visit the site
    within: 5 working days
    transitions:
      report: {title: Report, needs: ["amount?"], to: done}
      recall: {title: Recall, by: parent, to: recalled}
  done: {title: Done, outcome: done}
  recalled: {title: Recalled, outcome: cancelled}
