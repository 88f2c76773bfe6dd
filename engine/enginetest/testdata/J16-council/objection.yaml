language: 1
procedure: objection
version: 1
title: Phản đối | Objection
legal: {basis: [Mẫu]}
roles:
  reviewer: Người xem lại | Reviewer
open: {title: Nhận | Receive, by: parent, to: work}
states:
  work:
    owner: reviewer
    duty: Trả lời phản đối | Answer the objection
    within: 5 working days
    transitions:
      answer: {title: Trả lời | Answer, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
