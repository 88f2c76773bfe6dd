language: 1
procedure: third-return
version: 1
title: Trả lần thứ ba bị từ chối | Third return is refused
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  drafter: Người soạn | Drafter
  signer: Người ký | Signatory
loop_policy: {at_most: 2, refuse: Đã trả hai lần nên phải quyết định | Returned twice so a decision is due}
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
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: draft}
  done: {title: Xong | Done, outcome: done}
