# The features of the shipped procedures that permit lacks. Version 3 is derived by versionsToWalk.
language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [A test text]}
classes: {remote: Remote communes}
roles: {desk: Desk, expert: Expert, signer: Signer, fire: Fire police}
documents: {form: Form, plan: Plan, draft: Draft, signed: Signed result}
data:
  area: {type: integer, by: applicant, min: 2, max: 100, title: Area}
  place: {type: district, by: applicant, title: Place}
  online: {type: boolean, title: Filed online}
  result_by: {type: enum, values: [counter, post, online], title: Delivery}
  address: {type: string, personal: true, title: Address}
  promised: {type: date, title: New date}
  result_number: {type: string, title: Number of the result}
  fee_paid: {type: money, title: Fee paid}
timers:
  legal:
    title: Time limit
    basis: [A test text]
    within:
      - {when: "'remote' in classes", within: 12 working days}
      - {when: data.area > 8, within: 8 working days}
      - {within: 5 working days}
    starts: [check]
    stops: [supplement, collect, collect_refusal]
    paused_in: [posting] # until version 2
    warn_at: [50%, 1 working day before, 1 working day after]
  comment: {title: Time to comment, basis: [A test text], within: 3 days, starts: [posting], deadline: false}
  # from version 3: signing: {title: Signing, basis: [A test text], within: 1 working day, starts: [sign], stops: [collect, collect_refusal]}
loop_policy: {at_most: 2, refuse: Returned too often}
open:
  title: File
  by: [applicant, desk]
  needs: [form, plan, area, place, "online?", "result_by?", "address?"]
  to: arrived
everywhere:
  withdraw: {title: Withdraw, by: [applicant, desk], except: [collect, collect_refusal], to: withdrawn}
states:
  arrived:
    owner: desk
    duty: Receive
    within: 8 working hours
    transitions:
      accept: {title: Accept, issues: receipt, to: check}
  check:
    owner: expert
    duty: Check
    within: 2 working days
    forward_to: [desk]
    transitions:
      ask: {title: Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      later: {title: Later, needs: [reason, promised], at_most: 2, issues: apology, extends: {legal: 4 working days}}
      submit:
        title: Submit
        needs: ["draft?"]
        choose:
          - {when: data.area > 20, to: posting}
          - {when: data.area > 6, to: measure} # until version 2
          # from version 3: - {when: data.area > 2, to: measure}
          - {to: sign}
      verify: {title: Verify, to: verifying}
  measure:
    at: place
    owner: expert
    duty: Measure
    within: 2 working days
    steps:
      survey: {owner: fire, within: 1 working day, duty: Survey, needs: ["draft?"]}
      approve: {owner: signer, within: 1 working day, duty: Approve}
    transitions:
      measured: {title: Measured, needs: ["draft?"], to: sign}
      give_back: {title: Give back, needs: [reason], sends_back: true, to: check}
      hold: {title: Hold, by: signer, needs: [reason], suspends: 5 days}
  verifying:
    owner: expert
    duty: Wait for opinions
    waits_for: child
    within: 5 working days
    opens:
      inquiry: {at: place, within: 3 working days, with: {plan: plan}}
      safety: {at: fire, within: 2 working days, silence: agrees, when: data.area > 6}
    transitions:
      hold: {by: signer, needs: [reason], suspends: 5 days}
      answered: {title: Answered, after: all children, to: sign}
      go_on: {title: No answer, after: expiry, to: check}
  posting:
    owner: expert
    duty: Keep the notice posted
    waits_for: date
    within: 3 days
    transitions:
      posted: {title: Posted, after: expiry, to: sign}
  supplement:
    owner: desk
    duty: Wait for documents
    waits_for: applicant
    within: 4 working days
    transitions:
      bring: {title: Bring, by: [applicant, desk], needs: ["form?", "plan?"]}
      supplied: {title: Supplied, by: [applicant, desk], needs: ["form?", "plan?"], issues: receipt, to: check}
      lapse: {title: Lapse, after: expiry, issues: notice, to: lapsed}
  sign:
    owner: signer
    duty: Sign
    within: rest of the total # until version 2
    # from version 3: within: 2 working days
    transitions:
      sign: {title: Sign, not_by: [submit], needs: ["signed?", "result_number?"], issues: result, to: collect}
      refuse: {title: Refuse, needs: [reason, "signed?"], issues: refusal, to: collect_refusal}
      send_back: {title: Send back, needs: [reason], sends_back: true, to: check}
  collect:
    owner: desk
    duty: Hand over
    waits_for: applicant
    within: Lúc nào cũng được | Any time
    transitions:
      give_result: {title: Hand over, needs: ["fee_paid?"], to: granted}
      reissue: {title: Reissue, needs: [reason], sends_back: true, to: check}
  collect_refusal:
    owner: desk
    duty: Hand over the refusal
    waits_for: applicant
    within: Lúc nào cũng được | Any time
    transitions:
      give_refusal: {title: Hand over the refusal, to: refused}
  granted: {title: Granted, outcome: done}
  refused: {title: Refused, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
  lapsed: {title: Lapsed, outcome: lapsed}
