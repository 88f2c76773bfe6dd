language: 1
procedure: group
version: 1
title: Liên thông khai sinh | Interlinked birth
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  registrar: Hộ tịch | Registrar
  police: Công an | Police
  insurer: Bảo hiểm | Insurer
timers:
  legal: {title: Thời hạn chung | Common time limit, basis: [Mẫu], within: 3 working days cut-off 15:00}
open: {title: Tiếp nhận | Receive, by: [applicant, one_stop], issues: receipt, to: birth}
states:
  birth:
    owner: one_stop
    duty: Theo dõi khai sinh | Follow up the birth
    waits_for: child
    within: 1 working day
    opens:
      birth: {procedure: birth, at: registrar}
    transitions:
      registered: {title: Đã khai sinh | Registered, after: all children, to: others}
  others:
    owner: one_stop
    duty: Theo dõi thường trú và thẻ | Follow up residence and card
    waits_for: child
    within: 2 working days
    opens:
      residence: {procedure: step, at: police}
      card: {procedure: step, at: insurer}
    transitions:
      all: {title: Đủ kết quả | All in, after: all children, to: done}
  done: {title: Xong | Done, outcome: done}
