language: 1
procedure: every-key
version: 1
code: ["1.009645", "1.009646"]
title: Chấp thuận chủ trương đầu tư | Approval of an investment
legal: {basis: ["Quyết định mẫu, Phụ lục I"], from: "2026-01-01"}
follows: one-stop-3
online: true
within: 17 ngày
fee: 1200000
roles: {committee: Ủy ban nhân dân tỉnh | Provincial committee, officer: Chuyên viên | Specialist}
documents: {application: Đơn | Application, proposal: Đề xuất dự án | Proposal, report: Báo cáo thẩm định | Appraisal}
data: {capital: {type: money, title: Vốn | Capital}}
loop_policy: {at_most: 3, refuse: Hãy họp lại | Meet instead}
steps:
  wait: {owner: one_stop, within: Không tính thời gian, waits_for: applicant, duty: Chờ bản giấy}
  assign: {owner: head, within: 04 giờ, duty: Phân công}
  ask: {owner: officer, within: 1/4 ngày, written: Chuyên viên, duty: "Kiểm tra hồ sơ, soạn văn bản xin ý kiến thẩm định của các cơ quan liên quan"}
  sign_request: {owner: signer, duty: Ký văn bản xin ý kiến}
  consult: {owner: agency, within: 7 ngày, pauses: true, duty: Cho ý kiến}
  appraise: {owner: officer, within: "10,5 ngày", title: Thẩm định, duty: Tổng hợp và thẩm định, event: submit, needs: [report]}
  review: {owner: head, within: as appraise, duty: Xem xét}
  decide: {owner: committee, within: 03 ngày, duty: Quyết định, not_by: submit, back_to: review, decides: true}
  collect: {owner: clerk, within: Không tính thời gian, duty: Gửi kết quả}
