# A procedure of one day, whose case goes back and forth between short steps.
language: 1
procedure: extract
version: 1
title: Extract
legal: {basis: [A test text]}
roles: {desk: Desk, expert: Expert, signer: Signer}
documents: {form: Form, draft: Draft, signed: Signed result}
data:
  copies: {type: integer, by: applicant, title: Copies}
  result_by: {type: enum, values: [counter, post, online], title: Delivery}
  address: {type: string, personal: true, title: Address}
  promised: {type: date, title: New date}
  result_number: {type: string, title: Number of the result}
timers:
  legal:
    title: Time limit
    basis: [A test text]
    within: same day cut-off 15:00 # until version 2
    # from version 3: within: 2 working days
    stops: [collect]
    paused_in: [confirm]
open: {title: File, by: [applicant, desk], needs: [form, copies, "result_by?", "address?"], issues: receipt, to: check}
states:
  check:
    owner: expert
    duty: Check
    within: [{when: data.copies > 8, within: 5 working hours}, 3 working hours]
    forward_to: [desk]
    transitions:
      verify: {title: Verify, needs: [reason, promised], at_most: 1, extends: {legal: 5 working days}, issues: apology}
      slower: {title: Slower, at_most: 2, extends: {visit: 2 working hours}}
      show: {title: Show the draft, needs: [draft], issues: draft, to: confirm}
      submit: {title: Submit, to: sign}
  confirm:
    owner: expert
    duty: Wait for the applicant
    waits_for: applicant
    within: 1 day
    transitions:
      confirmed: {title: Confirmed, by: [applicant, desk], to: sign}
      silence: {title: Silence, after: expiry, to: sign}
  sign:
    owner: signer
    duty: Sign
    within: same day cut-off 15:00 # until version 2
    # from version 3: within: 1 working day
    transitions:
      sign: {title: Sign, needs: ["signed?", "result_number?"], issues: result, to: collect}
      sign_and_give: {title: Sign and hand over, needs: ["signed?"], issues: result, to: done}
      send_back: {title: Send back, needs: [reason], sends_back: true, to: check}
  collect:
    owner: desk
    duty: Hand over
    waits_for: applicant
    within: 5 working days
    transitions:
      give_result: {title: Hand over, to: done}
      uncollected: {title: Not collected, after: expiry, to: done}
      reissue: {title: Reissue, needs: [reason], sends_back: true, to: check}
  done: {title: Done, outcome: done}
