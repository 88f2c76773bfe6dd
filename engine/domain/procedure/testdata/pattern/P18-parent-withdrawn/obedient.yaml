language: 1
procedure: obedient
version: 1
title: Theo hồ sơ mẹ | Follows its parent
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  consulted: Cơ quan được hỏi ý kiến | Consulted agency
open: {title: Nhận câu hỏi | Receive the question, by: parent, to: asked}
states:
  asked:
    owner: consulted
    duty: Trả lời | Answer
    within: 5 working days
    transitions:
      answer: {title: Trả lời | Answer, issues: result, to: answered}
      withdraw: {title: Thôi trả lời | Stop, by: [applicant, parent], to: withdrawn}
  answered: {title: Đã trả lời | Answered, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
