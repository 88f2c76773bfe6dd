language: 1
procedure: ending
version: 1
code: "1.900004"
level: commune
title: Cấp phép nuôi ong
legal: {decision: 15/QĐ-UBND ngày 05/01/2026, from: "2026-02-01"}
follows: one-stop-3
online: true
within: 10 ngày
roles: {so_y_te: Sở Y tế | Department of Health}
steps:
  receive: {owner: one_stop, written: Bộ phận Một cửa, within: 4 giờ, duty: Tiếp nhận}
  allot: {owner: head@kinh_te, written: Trưởng phòng Kinh tế, within: "0,5 ngày", duty: Phân công}
  check: {owner: officer@kinh_te, within: 2 ngày, duty: Kiểm tra}
  inspect: {owner: officer@so_y_te, written: Chuyên viên Sở Y tế, waits_for: agency, within: 2 ngày, duty: Kiểm tra thực địa}
  answer: {owner: signer@so_y_te, written: Giám đốc Sở Y tế, waits_for: agency, within: 1 ngày, duty: Cho ý kiến}
  pay: {owner: one_stop, waits_for: applicant, pauses: true, within: 30 ngày, duty: Chờ nộp phí}
  appraise: {owner: officer@kinh_te, within: "2,5 ngày", title: Trình ký, event: submit, duty: Thẩm định}
  review: {owner: head@kinh_te, within: as appraise, duty: Xem xét}
  sign: {owner: signer, written: Chủ tịch UBND xã, within: 1 ngày, not_by: submit, duty: Ký, decides: true}
  seal: {owner: clerk, within: 4 hours, duty: Đóng dấu}
  pass: {owner: officer@kinh_te, duty: Chuyển kết quả}
  collect: {owner: one_stop, duty: "Thu phí, trả giấy phép"}
