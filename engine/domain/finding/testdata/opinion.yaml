# A child of the task: somebody else is asked.
language: 1
procedure: opinion
version: 1
title: Ý kiến | Opinion
legal: {basis: [Quy chế làm việc]}
roles: {asked: Đơn vị được hỏi | The unit asked}
documents: {question: Câu hỏi | Question}
timers:
  answer: {title: Hạn trả lời | Time to answer, basis: [Quy chế làm việc], within: 5 working days}
open: {title: Hỏi | Ask, by: parent, needs: [question], to: asked}
states:
  asked:
    owner: asked
    duty: Trả lời | Answer
    within: 5 working days
    transitions:
      answer: {title: Trả lời | Answer, to: answered}
  answered: {title: Đã trả lời | Answered, outcome: done}
