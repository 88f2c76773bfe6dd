# What a consulted agency does: the child of permit.
language: 1
procedure: opinion
version: 1
title: Cho ý kiến | Give an opinion
legal: {basis: [Văn bản thử | A test text]}
roles:
  agency: Cơ quan | Agency
documents:
  question: Câu hỏi | Question
data:
  finding: {type: string, title: Kết luận | Finding}
open: {title: Hỏi | Ask, by: parent, needs: [question], to: asked}
states:
  asked:
    owner: agency
    duty: Trả lời | Answer
    within: 5 working days
    transitions:
      agree: {title: Đồng ý | Agree, needs: [finding], to: agreed}
      object: {title: Không đồng ý | Object, needs: [finding], to: objected}
      silence: {title: Im lặng | Silence, after: expiry, to: silent}
      recall: {title: Thôi hỏi | Recall, by: parent, to: recalled}
      hold: {title: Tạm dừng | Hold, needs: [reason], suspends: 5 days}
  agreed: {title: Đồng ý | Agreed, outcome: done}
  objected: {title: Không đồng ý | Objected, outcome: refused}
  silent: {title: Im lặng | Silent, outcome: done}
  recalled: {title: Đã thôi | Recalled, outcome: cancelled}
