language: 1
procedure: no-child
version: 1
title: Không cần hỏi ai | No child was needed
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  appraiser: Cơ quan thẩm định | Appraising office
  police: Công an | Police
data:
  risky: {type: boolean, title: Có rủi ro | Risky}
open: {title: Tiếp nhận | Receive, by: appraiser, needs: [risky], issues: receipt, to: others}
states:
  others:
    owner: appraiser
    duty: Theo dõi ý kiến | Follow up the opinion
    waits_for: child
    within: 6 working days
    opens:
      police: {procedure: agency, at: police, when: data.risky}
    transitions:
      all_ended: {title: Đủ ý kiến | All answers in, after: all children, to: sign}
  sign:
    owner: appraiser
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
