language: 1
procedure: file
version: 1
title: Hồ sơ | A dossier
legal: {basis: [Mẫu]}
roles:
  desk: Một cửa | One-stop desk
  office: Phòng chuyên môn | Office
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 10 working days}
open: {title: Nhận | Receive, by: desk, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 2 working days
    transitions:
      pass_on: {title: Chuyển phòng | Pass on, to: work}
      give_back: {title: Trả lại | Give back, needs: reason, to: refused}
  work:
    owner: office
    duty: Giải quyết | Settle
    within: 7 working days
    transitions:
      settle: {title: Xong | Settle, to: done}
  done: {title: Xong | Done, outcome: done}
  refused: {title: Không nhận | Refused, outcome: refused}
