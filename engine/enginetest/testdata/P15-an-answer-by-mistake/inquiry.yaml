language: 1
procedure: inquiry
version: 1
title: Xác minh | Inquiry
legal: {basis: [Mẫu]}
roles:
  asked: Xã được hỏi | Commune asked
open: {title: Nhận | Receive, by: parent, to: asked}
states:
  asked:
    owner: asked
    duty: Trả lời | Answer
    within: 3 working days
    transitions:
      answer: {title: Trả lời | Answer, issues: result, to: answered}
      recall: {title: Thu hồi | Recall, by: parent, to: recalled}
  answered: {title: Đã trả lời | Answered, outcome: done}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled}
