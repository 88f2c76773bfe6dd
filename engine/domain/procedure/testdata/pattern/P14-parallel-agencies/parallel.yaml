language: 1
procedure: parallel
version: 1
title: Hai cơ quan song song | Two agencies side by side
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  appraiser: Cơ quan thẩm định | Appraising office
  police: Công an | Police
  health: Y tế | Health office
open: {title: Tiếp nhận | Receive, by: appraiser, issues: receipt, to: others}
states:
  others:
    owner: appraiser
    duty: Theo dõi hai cơ quan | Follow up both agencies
    waits_for: child
    within: 6 working days
    opens:
      police: {procedure: agency, at: police}
      health: {procedure: agency, at: health}
    transitions:
      all_ended:
        title: Hai cơ quan đã xong | Both have ended
        after: all children
        choose:
          - {when: "outcomes.all(o, o == 'done')", to: collect}
          - {issues: notice, to: partly}
  collect: {title: Đủ kết quả | All results, outcome: done}
  partly: {title: Một phần kết quả | Some results, outcome: done}
