language: 1
procedure: opinion
version: 1
title: Ý kiến | Opinion
legal: {basis: [Mẫu]}
roles:
  consulted: Cơ quan được hỏi | The body that is asked
documents:
  question: Văn bản lấy ý kiến | Letter with the question
  opinion: Văn bản trả lời | Opinion
timers:
  answer: {title: Thời hạn trả lời | Time limit to answer, basis: [Mẫu], within: 5 working days}
open: {title: Hỏi | Ask, by: parent, needs: [question], to: asked}
states:
  asked:
    owner: consulted
    duty: Trả lời | Answer
    within: 5 working days
    transitions:
      answer: {title: Trả lời | Answer, needs: [opinion], to: answered}
  answered: {title: Đã trả lời | Answered, outcome: done}
