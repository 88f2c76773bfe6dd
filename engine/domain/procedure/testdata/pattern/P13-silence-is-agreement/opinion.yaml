language: 1
procedure: opinion
version: 1
title: Ý kiến của cơ quan khác | Opinion of another agency
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  consulted: Cơ quan được hỏi ý kiến | Consulted agency
open: {title: Nhận câu hỏi | Receive the question, by: parent, to: asked}
states:
  asked:
    owner: consulted
    duty: Trả lời bằng văn bản | Answer in writing
    within: 12 days
    transitions:
      answer: {title: Trả lời | Answer, issues: result, to: answered}
      silence: {title: Không trả lời | No answer, after: expiry, to: silent}
  answered: {title: Đã trả lời | Answered, outcome: done}
  silent: {title: Im lặng | Silent, outcome: done}
