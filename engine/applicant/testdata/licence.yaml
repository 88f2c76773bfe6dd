# The procedure that the tests apply for. It has every kind of wait, and children in another district.
language: 1
procedure: licence
version: 1
title: Market licence
legal: {basis: [Markets Act]}
fee: 40 pounds a stall
roles: {clerk: Clerk, surveyor: Surveyor, police: Police}
documents:
  form: Application form
  plan: Plan of the stalls
  photo: Photograph
  draft: Draft licence
  memo: Memorandum
  signed: Signed licence
data:
  name: {type: string, personal: true, title: Name}
  stalls: {type: integer, title: Stalls}
  remark: {type: string, title: Remark of the office}
  promised: {type: date, title: New date}
  fee_due: {type: money, title: Fee}
  fee_paid: {type: money, title: Fee paid}
timers:
  legal: {title: Time limit, basis: [Markets Act], within: 10 working days, starts: [check], stops: [collect], paused_in: [lacking]}
open: {title: Apply, by: [applicant, clerk], needs: [form, "plan?", name, "stalls?"], to: arrived}
everywhere:
  withdraw: {title: Withdraw, by: [applicant, clerk], except: [collect], to: withdrawn}
  apologise: {title: Apologise, needs: [reason, promised], at_most: 1, issues: apology, except: [arrived, collect]}
states:
  arrived:
    owner: clerk
    duty: Receive the application
    within: 1 working day
    transitions:
      accept: {title: Accept, needs: ["reason?", "remark?", "memo?"], issues: receipt, to: check}
      pass: {title: Pass on, to: check}
  check:
    owner: clerk
    duty: Check the application
    within: 5 working days
    transitions:
      request: {title: Ask for more, needs: [reason, lacks], at_most: 2, issues: supplement_request, to: lacking}
      show: {title: Show the draft, needs: [draft, "reason?"], at_most: 2, issues: draft, to: confirm}
      query: {title: Ask informally, needs: ["reason?"], at_most: 3, to: confirm}
      redraft: {title: File a new draft, needs: [draft]}
      amend: {title: Amend the plan, by: applicant, when: count.show > 0, needs: [plan]}
      charge: {title: Charge, needs: [fee_due], to: payment}
      consult: {title: Consult, at_most: 2, to: consulting}
      ask_police: {title: Ask the police, at_most: 1, to: vetting}
      grant: {title: Grant, needs: ["signed?", "reason?"], issues: result, to: collect}
      give_now: {title: Grant and hand over, needs: [signed], issues: result, to: granted}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: refused}
  lacking:
    owner: clerk
    duty: Await the documents
    waits_for: applicant
    within: 10 days
    transitions:
      supplied: {title: Send, by: [applicant, clerk], needs: ["plan?", "photo?"], to: check}
      give_up: {title: Give up, by: applicant, to: withdrawn}
      lapse: {title: Lapse, after: expiry, to: lapsed}
  confirm:
    title: Read the draft
    owner: clerk
    duty: Await the answer
    waits_for: applicant
    within: 3 days
    transitions:
      agree: {title: Agree, by: applicant, to: check}
      object: {title: Object, by: applicant, needs: [reason], to: check}
  payment:
    owner: clerk
    duty: Follow up the payment
    waits_for: applicant
    task: payment
    within: 10 days
    transitions:
      paid: {title: Paid, by: [program, clerk], needs: [fee_paid], to: collect}
  consulting:
    owner: clerk
    duty: Await the county
    waits_for: child
    within: 20 days
    opens:
      east: {procedure: survey, at: surveyor}
      west: {procedure: survey, at: surveyor}
      entry: {procedure: entry, at: surveyor}
    transitions:
      answered: {title: Answered, after: all children, to: check}
      go_on: {title: Go on, to: check}
  vetting:
    owner: clerk
    duty: Await the police
    waits_for: child
    within: 20 days
    opens:
      police: {at: police, within: 10 days}
    transitions:
      vetted: {title: Vetted, after: all children, to: check}
  collect:
    owner: clerk
    duty: Hand the licence over
    waits_for: applicant
    within: 30 days
    transitions:
      give: {title: Hand over, needs: ["reason?"], to: granted}
      reissue: {title: Reissue, needs: [reason], sends_back: true, to: check}
  granted: {title: Granted, outcome: done}
  refused: {title: Refused, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
  lapsed: {title: Lapsed, outcome: lapsed}
