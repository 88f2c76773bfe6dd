language: 1
procedure: asking
version: 1
title: Hỏi hai cơ quan | Ask two agencies
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  appraiser: Cơ quan thẩm định | Appraising office
  police: Công an | Police
  health: Y tế | Health office
open: {title: Tiếp nhận | Receive, by: appraiser, issues: receipt, to: others}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, appraiser], to: withdrawn}
states:
  others:
    owner: appraiser
    duty: Theo dõi hai cơ quan | Follow up both agencies
    waits_for: child
    within: 6 working days
    opens:
      police: {procedure: obedient, at: police}
      health: {procedure: alone, at: health}
    transitions:
      all_ended: {title: Hai cơ quan đã xong | Both have ended, after: all children, to: done}
  done: {title: Xong | Done, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
