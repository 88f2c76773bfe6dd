# yaml-language-server: $schema=../procedure.schema.json
# A child of birth registration and of the marital-status certificate: one commune asks another.
language: 1
procedure: verification-request
version: 1
title: Xác minh theo đề nghị của UBND cấp xã khác | Verification asked for by another commune
sector: Nội bộ và phối hợp | Internal work
legal:
  basis: ["Nghị định 123/2015/NĐ-CP: Điều 22 (trả lời trong 3 ngày làm việc)"]
  source: Cổng Dịch vụ công quốc gia, thủ tục 1.001193, bản lưu ngày 18/7/2026
  unverified: [im lặng không phải là đồng ý hay từ chối]
roles:
  verifier: Ủy ban nhân dân nơi được hỏi | The commune that is asked
documents:
  inquiry: Văn bản đề nghị xác minh | Request for verification
  reply: Văn bản trả lời | Reply
timers:
  answer:
    title: Thời hạn trả lời | Time limit to answer
    basis: ["Nghị định 123/2015/NĐ-CP"]
    within: 3 working days
    warn_at: [1 working day before]
open: {title: Hỏi | Ask, by: parent, needs: [inquiry], to: asked}
states:
  asked:
    national_status: 4
    owner: verifier
    duty: "Tra cứu, trả lời nơi hỏi | Look it up, answer"
    within: 3 working days
    transitions:
      confirm: {title: Xác nhận | Confirm, needs: [reply], issues: notice, to: confirmed}
      cannot: {title: Không xác minh được | Cannot be verified, needs: [reply, reason], issues: notice, to: unknown}
      silence: {title: Không trả lời | No answer, after: expiry, to: silent}
      recall: {title: Nơi hỏi không cần nữa | No longer needed, by: parent, to: recalled}
  confirmed: {title: Đã xác nhận | Confirmed, outcome: done, national_status: 10}
  unknown: {title: Không xác minh được | Could not be verified, outcome: refused, national_status: 8}
  silent: {title: Không trả lời trong hạn | Not answered in time, outcome: lapsed, national_status: 8}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled, national_status: 8}
