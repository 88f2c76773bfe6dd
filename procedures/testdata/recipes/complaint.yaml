# Every formula here, and the condition of the transition “decide”, is a recipe of LANGUAGE.md.
language: 1
procedure: complaint
version: 1
title: Complaint
legal: {basis: [Complaints Act]}
roles: {clerk: Clerk}
data:
  learnt_on: {type: date, title: Learnt on}
  born: {type: date, personal: true, title: Date of birth}
  died: {type: date, personal: true, title: Date of death}
  due: {type: date, title: Tax due on}
  paid: {type: date, title: Tax paid on}
  area: {type: decimal, title: Area}
  amount: {type: decimal, title: Amount}
  floors: {type: integer, title: Floors}
  days_late: {type: integer, title: Days late, computed: "max(0, days(due(data.learnt_on, '90 days'), received))"}
  is_adult: {type: boolean, title: Adult, computed: "years(data.born, received) >= 18"}
  is_impossible: {type: boolean, title: Died before birth, computed: "data.died < data.born"}
  months_begun: {type: integer, title: Months begun, computed: "data.paid > data.due ? months(data.due, add_days(data.paid, -1)) + 1 : 0"}
  next_month_ends: {type: date, title: End of next month, computed: "end_of_month(add_months(received, 1))"}
  hundreds: {type: integer, title: Hundreds begun, computed: "ceil(data.area / 100)"}
  in_cents: {type: decimal, title: Rounded amount, computed: "floor(data.amount * 100 + 0.5) / 100"}
  storeys: {type: integer, title: Storeys, computed: "has(data.floors) ? data.floors : 1"}
open: {title: Receive, by: clerk, needs: [learnt_on, "born?", "died?", "due?", "paid?", "area?", "amount?", "floors?"], to: examine}
states:
  examine:
    owner: clerk
    duty: Examine
    within: 30 days
    transitions:
      decide:
        title: Decide
        choose:
          - {when: "received <= due(data.learnt_on, '90 days')", to: admitted}
          - {to: too_late}
  admitted: {title: Admitted, outcome: done}
  too_late: {title: Too late, outcome: refused}
