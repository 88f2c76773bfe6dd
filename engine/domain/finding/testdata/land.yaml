# A ward and a registration branch that may send a case back for good reason.
language: 1
procedure: land
version: 1
title: Đăng ký đất | Land registration
legal: {basis: [Luật Đất đai]}
roles: {ward: Phường | Ward, branch: Chi nhánh | Branch}
documents: {record: Hồ sơ địa chính | Cadastral record}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật Đất đai], within: 15 working days}
open: {title: Nhận | Receive, by: [ward], to: check}
states:
  check:
    owner: ward
    duty: Kiểm tra | Check
    within: 5 working days
    transitions:
      send: {title: Chuyển | Send, needs: ["record?"], to: register}
  register:
    owner: branch
    duty: Đăng ký | Register
    within: 5 working days
    transitions:
      return: {title: Trả lại | Return, needs: [reason], sends_back: true, to: check}
      register: {title: Đăng ký | Register, to: done}
  done: {title: Xong | Done, outcome: done}
