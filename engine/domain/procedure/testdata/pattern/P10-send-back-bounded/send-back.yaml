language: 1
procedure: send-back
version: 1
title: Trả lại có giới hạn | Send back, bounded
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
      sign: {title: Ký | Sign, issues: result, to: done}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, at_most: 2, to: draft}
  done: {title: Xong | Done, outcome: done}
