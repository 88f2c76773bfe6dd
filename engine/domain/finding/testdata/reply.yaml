# One body asks another, which has a working week to answer.
language: 1
procedure: reply
version: 1
title: Ý kiến | Opinion
legal: {basis: [Quy chế làm việc]}
roles: {asked: Cơ quan được hỏi | The body that is asked}
timers:
  answer: {title: Hạn trả lời | Time to answer, basis: [Quy chế làm việc], within: 5 working days}
open: {title: Hỏi | Ask, by: parent, to: study}
states:
  study:
    owner: asked
    duty: Trả lời | Answer
    within: 5 working days
    transitions:
      answer: {title: Trả lời | Answer, to: done}
  done: {title: Đã trả lời | Answered, outcome: done}
