language: 1
procedure: alone
version: 1
title: Tự đi tiếp | Goes on alone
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
  answered: {title: Đã trả lời | Answered, outcome: done}
