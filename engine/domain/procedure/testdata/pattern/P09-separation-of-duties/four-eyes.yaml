language: 1
procedure: four-eyes
version: 1
title: Người trình không ký | Separation of duties
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  drafter: Người soạn | Drafter
  signer: Người ký | Signatory
open: {title: Tiếp nhận | Receive, by: drafter, issues: receipt, to: draft}
states:
  draft:
    owner: drafter
    duty: Soạn và trình ký | Draft and submit
    within: 2 working days
    transitions:
      submit: {title: Trình ký | Submit, to: sign}
  sign:
    owner: signer
    duty: Ký hoặc trả lại | Sign or send back
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], issues: result, to: done}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: draft}
  done: {title: Xong | Done, outcome: done}
