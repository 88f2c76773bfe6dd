# yaml-language-server: $schema=../../../../procedures/procedure.schema.json
# A request for advice, which loose-permit opens as a child case. The adviser may answer at any time, even late.
language: 1
procedure: loose-advice
version: 1
title: Cho ý kiến không ràng buộc | Advice without bounds
legal:
  basis: [Quy trình của thành phố mô phỏng]
roles:
  adviser: Cơ quan được hỏi ý kiến | Body that is asked
documents:
  question: Văn bản hỏi ý kiến | Letter with the question
  advice: Văn bản trả lời | Answer
open: {title: Hỏi | Ask, by: parent, needs: [question], to: asked}
states:
  asked:
    owner: adviser
    duty: "Nghiên cứu, trả lời | Study the question, answer"
    within: 2 working days
    transitions:
      answer: {title: Trả lời | Answer, needs: [advice], issues: notice, to: answered}
      recall: {title: Không cần nữa | No longer needed, by: parent, to: recalled}
  answered: {title: Đã trả lời | Answered, outcome: done}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled}
