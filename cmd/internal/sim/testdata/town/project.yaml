# A parent that asks three offices in rounds. The examiners have two units, and cannot be recalled. From version 3 on,
# nobody is asked about the roads.
language: 1
procedure: project
version: $VERSION
title: Thẩm định dự án | Project
legal: {basis: [Luật Xây dựng 2014]}
roles: {desk: Một cửa | Desk, examiner: Thẩm định | Examiner, signer: Người ký | Signatory, police: Công an | Police}
data:
  owner: {type: string, personal: true, title: Chủ hộ | Owner}
  fire: {type: integer, title: Số lối thoát | Exits}
  land: {type: integer, title: Diện tích | Area}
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
    within: 2 working days
    opens:
      fire: {procedure: advice, at: police, with: {owner: owner}, returns: {fire: figure}}
      land: {procedure: appraisal, at: examiner, when: visits.opinions != 3, returns: {land: figure}}
$ROADS      roads: {procedure: advice, at: signer, when: visits.opinions == 1}
    transitions:
      objected: {title: Có phản đối | Objected, after: any child, when: "'refused' in outcomes", to: review}
      answered: {title: Đã có ý kiến | Answered, after: all children, to: review}
      stop: {title: Thôi chờ | Stop waiting, to: review}
  review:
    national_status: 4
    owner: desk
    duty: Xem xét | Review
    within: 1 working day
    transitions:
      grant: {title: Chấp thuận | Grant, when: "!('refused' in outcomes)", issues: result, to: done}
      again: {title: Hỏi lại | Ask again, at_most: 4, to: opinions}
      overrule: {title: Vẫn chấp thuận | Overrule, by: signer, needs: [reason], issues: result, to: done}
  done: {title: Xong | Done, outcome: done, national_status: 9}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 9}
