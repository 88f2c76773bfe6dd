# Formulas that read a typed value, the day of receipt, a timer and another formula, and a fee that is paid.
language: 1
procedure: copies
version: 1
title: Copies
legal: {basis: [Act]}
fee: 2,000 VND a page
roles: {desk: Desk}
data:
  pages: {type: integer, min: 1, title: Pages}
  needed_on: {type: date, title: Day on which they are needed}
  is_urgent: {type: boolean, title: Urgent, computed: "days(received, data.needed_on) < 5"}
  fee_due: {type: money, title: Fee, computed: "min(30000, data.pages * 2000) * (data.is_urgent ? 1.5 : 1)"}
  rebate: {type: money, title: Rebate, computed: "clocks.legal.days_over * 500"}
  fee_paid: {type: money, title: Fee paid}
timers:
  legal: {title: Limit, basis: [Act], within: 3 working days, starts: [copy], stops: [collect]}
open: {title: Receive, by: desk, needs: [pages, "needed_on?"], to: copy}
states:
  copy:
    owner: desk
    duty: Copy
    within: 2 working days
    transitions:
      recount: {title: Count again, needs: ["pages?", "needed_on?"]}
      pay: {title: Take the fee, needs: [fee_paid]}
      issue: {title: Issue, issues: result, to: collect}
  collect:
    owner: desk
    duty: Hand over
    waits_for: applicant
    within: 30 days
    transitions:
      give: {title: Hand over, needs: ["fee_paid?"], to: done}
      reissue: {title: Reissue, needs: [reason], sends_back: true, to: copy}
  done: {title: Done, outcome: done}
