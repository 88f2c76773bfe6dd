# A case that passes between offices: two opinions, steps in the ward where the land lies, and a step at the registry.
# Its facts can change until it is signed, and it can be suspended while another office has it.
language: 1
procedure: certificate
version: $VERSION
title: Cấp giấy chứng nhận | Certificate
legal: {basis: [Luật Đất đai 2024]}
roles:
  desk: Một cửa | Desk
  examiner: Thẩm định | Examiner
  signer: Người ký | Signatory
  brigade: Phòng cháy | Fire brigade
  waterworks: Cấp nước | Waterworks
  registry: Văn phòng đất đai | Registry
data:
  owner: {type: string, personal: true, title: Chủ hộ | Owner}
  place: {type: district, title: Xã có đất | Ward of the plot}
  floors: {type: integer, title: Số tầng | Floors}
  fee_paid: {type: money, title: Đã thu | Paid}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật Đất đai 2024], within: $DAYS working days}
open: {title: Nộp | File, by: [desk, applicant], needs: [owner, place, floors], issues: receipt, to: consult}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], to: withdrawn}
states:
  consult:
    national_status: 4
    owner: desk
    duty: Chờ ý kiến | Await the opinions
    waits_for: child
    within: 2 working days
    opens:
      fire: {at: brigade, when: data.floors > 2, within: 1 working day, silence: agrees, with: {floors: floors}}
      water: {at: waterworks, within: 1 working day, warn_at: 2 working hours before, silence: agrees, with: {owner: owner}}
    transitions:
      answered: {title: Đã có ý kiến | Answered, after: all children, to: at_ward}
      halt: {title: Tạm dừng | Halt, needs: [reason], at_most: 2, suspends: 2 working days}
  at_ward:
    national_status: 4
    at: place
    owner: desk
    duty: Kiểm tra và niêm yết | Check and post
    within: 12 working hours
    steps:
      check: {owner: examiner, within: 8 working hours, duty: Kiểm tra | Check}
      post: {owner: signer, within: 4 working hours, duty: Niêm yết | Post}
    transitions:
      posted: {title: Đã niêm yết | Posted, to: at_registry}
      return_case: {title: Trả hồ sơ | Return, needs: [reason], sends_back: true, to: amend}
      halt: {needs: [reason], at_most: 2, suspends: 2 working days}
  at_registry:
    national_status: 4
    at: registry
    owner: desk
    duty: Vào sổ | Register
    within: 1 working day
    steps:
      enter: {owner: examiner, duty: Vào sổ | Enter}
    transitions:
      registered: {title: Đã vào sổ | Registered, to: decide}
      return_case: {needs: [reason], sends_back: true, to: amend}
  amend:
    national_status: 4
    owner: examiner
    duty: Sửa hồ sơ | Amend
    within: 1 working day
    transitions:
      resend: {title: Gửi lại | Send again, needs: ["floors?"], to: consult}
  decide:
    national_status: 4
    owner: signer
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, needs: ["floors?"], issues: result, to: done}
      measure: {title: Đo lại | Measure, needs: [floors], at_most: 2}
  done: {title: Đã cấp | Issued, outcome: done, national_status: 9}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 9}
