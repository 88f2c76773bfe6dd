# A parent with two children, one of them in another district.
language: 1
procedure: consent
version: $VERSION
title: Chấp thuận | Consent
legal: {basis: [Luật Xây dựng 2014]}
roles: {desk: Một cửa | Desk, examiner: Thẩm định | Examiner, signer: Người ký | Signatory, police: Công an | Police}
data:
  owner: {type: string, personal: true, title: Chủ hộ | Owner}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật Xây dựng 2014], within: $DAYS working days}
open: {title: Nộp | File, by: [desk, applicant], needs: [owner], issues: receipt, to: opinions}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], to: withdrawn}
states:
  opinions:
    national_status: 4
    owner: desk
    duty: Chờ ý kiến | Await the opinions
    waits_for: child
    within: 3 working days
    opens:
      fire: {procedure: opinion, at: police, with: {owner: owner}}
      roads: {procedure: opinion, at: signer, with: {owner: owner}}
    transitions:
      answered:
        title: Đã có ý kiến | Answered
        after: all children
        choose: [{when: "outcomes.all(o, o == 'done')", to: sign}, {to: refused}]
  sign:
    national_status: 4
    owner: examiner
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, issues: result, to: done}
  done: {title: Xong | Done, outcome: done, national_status: 9}
  refused: {title: Bị từ chối | Refused, outcome: refused, national_status: 9}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 9}
