language: 1
procedure: file
version: 1
title: Hồ sơ | A dossier
legal: {basis: [Mẫu]}
roles:
  desk: Một cửa | One-stop desk
  office: Phòng chuyên môn | Office
loop_policy: {at_most: 1, refuse: "Đã trả một lần; hai bên họp và ghi kết luận | Returned once already; meet and record the outcome"}
open: {title: Nhận | Receive, by: desk, to: check}
states:
  work:
    owner: office
    duty: Giải quyết | Settle
    within: 10 working days
    transitions:
      send_back: {title: Trả một cửa | Send back, needs: reason, sends_back: true, to: check}
      settle: {title: Xong | Settle, to: done}
  check:
    owner: desk
    duty: Kiểm tra lại | Check again
    within: 2 working days
    transitions:
      pass_on: {title: Chuyển phòng | Pass on, to: work}
  done: {title: Xong | Done, outcome: done}
