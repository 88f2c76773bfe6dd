# Lists of records and of offices with a request for each item, and a fee that follows a list and can be paid at receipt.
language: 1
procedure: stalls
version: 1
title: Market stalls
legal: {basis: [Act]}
fee: 1,000 VND a metre
roles: {desk: Desk, fire: Fire service, health: Health service}
data:
  stalls:
    type: list
    title: Stalls
    min: 1
    of:
      pitch: {type: string, personal: false, title: Pitch}
      metres: {type: integer, min: 1, title: Length}
      keeper: {type: string, personal: true, optional: true, title: Keeper}
  offices: {type: list, title: Offices to ask, of: {type: enum, values: [fire, health]}}
  fee_due: {type: money, title: Fee, computed: "sum(data.stalls.map(s, s.metres * 1000))"}
  # from version 3: is_large: {type: boolean, title: Large, computed: "size(data.stalls) > 2"}
  fee_paid: {type: money, title: Fee paid}
timers:
  legal: {title: Limit, basis: [Act], within: 10 working days, starts: [check], stops: [collect]}
open: {title: Receive, by: desk, needs: [stalls, "fee_paid?"], to: check}
everywhere:
  amend: {title: Change the lists, by: desk, needs: ["stalls?", "offices?"]}
states:
  check:
    owner: desk
    duty: Check
    within: 2 working days
    transitions:
      consult: {title: Consult, needs: [offices], to: inspect}
  inspect:
    owner: desk
    duty: Await the opinions
    waits_for: child
    within: 5 working days
    opens:
      visit: {for_each: stalls, at: fire, with: {subject: item.pitch}, within: 3 working days}
      opinion: {for_each: offices, at: item, within: 4 working days, silence: agrees}
    transitions:
      answered: {title: Answered, after: all children, to: decide}
  decide:
    owner: desk
    duty: Decide
    within: 2 working days
    transitions:
      grant: {title: Grant, issues: result, to: collect}
      check_again: {title: Check again, needs: [reason], sends_back: true, to: check}
  collect:
    owner: desk
    duty: Hand over
    waits_for: applicant
    within: 30 days
    transitions:
      give: {title: Hand over, needs: ["fee_paid?"], to: done}
  done: {title: Done, outcome: done}
