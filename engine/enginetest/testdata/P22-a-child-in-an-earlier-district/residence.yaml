language: 1
procedure: residence
version: 1
title: Đăng ký thường trú | Registering a residence
legal: {basis: [Mẫu]}
roles:
  desk: Một cửa | One-stop desk
  chair: Chủ tịch | Chair
  police: Công an | Police
open: {title: Nhận | Receive, by: desk, to: ask}
states:
  ask:
    owner: desk
    duty: Chờ ý kiến công an | Await the opinion of the police
    waits_for: child
    within: 5 working days
    opens:
      opinion: {procedure: opinion, at: police}
    transitions:
      answered: {title: Đã có ý kiến | Answered, after: all children, to: sign}
  sign:
    owner: chair
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, to: done}
  done: {title: Xong | Done, outcome: done}
