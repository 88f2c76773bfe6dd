# yaml-language-server: $schema=../../../../../procedures/procedure.schema.json
# A child of the construction permit: another body is asked, and its silence is agreement.
language: 1
procedure: consultation
version: 1
title: Lấy ý kiến cơ quan liên quan | Opinion of another body
legal:
  basis: ["Luật Xây dựng 2014, Điều 102: 12 ngày, không trả lời là đồng ý và phải chịu trách nhiệm"]
  source: Cổng Dịch vụ công quốc gia, thủ tục 1.013225, bản lưu ngày 18/7/2026
  unverified: [điều khoản sau các lần sửa đổi]
roles:
  consulted: Cơ quan được hỏi ý kiến | The body that is asked
documents:
  question: Văn bản hỏi ý kiến | Letter with the question
  drawings: Bản vẽ | Drawings
  opinion: Văn bản trả lời | Opinion
timers:
  answer:
    title: Thời hạn trả lời | Time limit to answer
    basis: ["Luật Xây dựng 2014, Điều 102"]
    within: 12 days
    warn_at: [3 days before]
open: {title: Hỏi ý kiến | Ask, by: parent, needs: [question, "drawings?"], to: asked}
states:
  asked:
    owner: consulted
    duty: "Nghiên cứu, trả lời bằng văn bản | Study the question, answer in writing"
    within: 12 days
    transitions:
      agree: {title: Đồng ý | Agree, needs: [opinion], issues: notice, to: agreed}
      object: {title: Không đồng ý | Object, needs: [opinion, reason], issues: notice, to: objected}
      silence: {title: Không trả lời là đồng ý | Silence is agreement, after: expiry, to: silent}
      recall: {title: Không cần ý kiến nữa | No longer needed, by: parent, to: recalled}
  agreed: {title: Đồng ý | Agreed, outcome: done}
  silent: {title: Im lặng là đồng ý | Agreed by silence, outcome: done}
  objected: {title: Không đồng ý | Objected, outcome: refused}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled}
