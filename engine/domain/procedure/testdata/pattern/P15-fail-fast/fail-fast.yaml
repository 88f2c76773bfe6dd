language: 1
procedure: fail-fast
version: 1
title: Một cơ quan từ chối thì dừng | Fail fast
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
      all_ended: {title: Hai cơ quan đã xong | Both have ended, after: all children, to: collect}
      one_refused: {title: Một cơ quan từ chối | One has refused, after: any child, when: "'refused' in outcomes", issues: notice, to: stop}
  collect: {title: Đủ kết quả | All results, outcome: done}
  stop: {title: Dừng | Stopped, outcome: refused}
