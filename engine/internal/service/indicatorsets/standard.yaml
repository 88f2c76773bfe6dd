# yaml-language-server: $schema=../../../../procedures/indicators.schema.json
# The standard indicator set, which defines the findings and figures that motcua reports by default.
# Titles and messages are part of the set's hash, and each district records the set in its
# configuration log. Rewording a text therefore makes a new version.
language: 1
framework: standard
edition: "2026-12"
title: Bộ chỉ số luân chuyển hồ sơ và thời hạn | Indicators of case circulation and timeliness
source: ["Chỉ thị 24-CT/TU ngày 07/8/2023 của Thành ủy Hà Nội", "Thông tư 01/2018/TT-VPCP", "Quyết định 766/QĐ-TTg ngày 23/6/2022"]
# Directive 24-CT/TU lists 25 manifestations, which are kinds of misconduct. H1 to H5 follow
# the parts of its annex that were available. W6 to W25 are a working list based on speeches
# and laws; replace them if you have the full annex. `measured` says how much of a
# manifestation a case's history can show: fully, partly or never.
manifestations:
  H1: {title: "Vi phạm điều đảng viên không được làm, quy định phòng, chống tham nhũng | Breaks party rules or anti-corruption rules", measured: never, official: true}
  H2: {title: "Suy thoái đạo đức, lối sống, vi phạm quy tắc ứng xử | Moral decline, breach of the code of conduct", measured: never, official: true}
  H3: {title: Không khắc phục thiếu sót đã được chỉ ra | Does not correct shortcomings that were pointed out, measured: partly, official: true}
  H4: {title: Không kiểm tra cấp mình và cấp dưới | Does not inspect their own level or those below, measured: partly, official: true}
  H5: {title: Phát hiện sai phạm nhưng chậm xử lý | Finds violations but is slow to act, measured: partly, official: true}
  W6: {title: Không giữ giờ làm việc | Does not keep working hours, measured: partly}
  W7: {title: "Chậm, không làm việc được giao | Does assigned tasks late or not at all", measured: fully}
  W8: {title: "Làm sai quy trình, giải quyết ngoài bộ phận một cửa | Departs from the procedure or bypasses the one-stop desk", measured: partly}
  W9: {title: "Đòi giấy tờ ngoài quy định, bắt bổ sung nhiều lần | Asks for documents that the law does not require, or asks repeatedly", measured: fully}
  W10: {title: "Sách nhiễu, thái độ không đúng mực | Harassment or improper conduct", measured: never}
  W11: {title: "Trễ hẹn mà không báo, không xin lỗi | Misses deadlines without notice or apology", measured: fully}
  W12: {title: "Báo cáo sai, báo cáo chậm | False or late reporting", measured: partly}
  W13: {title: "Không tham mưu, ngâm hồ sơ | Gives no advice, shelves cases", measured: fully}
  W14: {title: Không quyết định việc thuộc thẩm quyền | Does not decide matters within their authority, measured: fully}
  W15: {title: Đẩy việc lên cấp trên | Pushes work up to superiors, measured: fully}
  W16: {title: Đùn đẩy sang đơn vị khác | Pushes work to other units, measured: fully}
  W17: {title: "Tham mưu lòng vòng, không rõ ý kiến | Unclear, circular advice", measured: fully}
  W18: {title: Xin ý kiến nhiều lần | Asks for opinions repeatedly, measured: fully}
  W19: {title: Chậm trả lời đơn vị phối hợp | Answers cooperating units late, measured: fully}
  W20: {title: "Chọn việc dễ, để lại việc khó | Picks easy work, leaves hard work", measured: partly}
  W21: {title: Chuyển hồ sơ vào phút chót | Passes a case on at the last minute, measured: partly}
  W22: {title: "Người đứng đầu không nhắc, không đôn đốc | The head does not remind or follow up", measured: partly}
  W23: {title: Không phân công người làm | Does not assign work to anyone, measured: fully}
  W24: {title: "Cào bằng, không phân biệt người làm tốt và người làm kém | Treats good and poor performers alike", measured: never}
  W25: {title: Thờ ơ trước khó khăn của người dân | Indifferent to people's difficulties, measured: partly}
indicators:
  # Circulation: who hands a case to whom.
  ping-pong:
    title: Chuyển qua chuyển lại | Passed back and forth
    detector: ping-pong
    says: "{condition} | {condition}"
    severity: serious
    measures: [W14, W15, W16, W17, W18]
  passed-on:
    title: "Chuyển đi, chưa ghi nội dung xử lý | Passed on, no work recorded"
    detector: passed-on
    says: "{condition} | {condition}"
    severity: warning
    measures: [W14, W15, W16, W17, W18]
  # Stagnation: a case is idle or late. Nobody is flagged while their own step is within its limit.
  idle:
    title: Chưa có thao tác xử lý | No action recorded
    detector: idle
    with: {after: 5 working days, urgent: 2 working days}
    says: "{condition} | {condition}"
    severity: warning
    measures: [W13, W22, W23]
  overdue:
    title: Quá hạn | Overdue
    detector: overdue
    says: "{condition} | {condition}"
    severity: warning
    measures: [W7, W19, W21]
  # Applicants: what the law owes to the person who applied.
  improper-supplement:
    title: Yêu cầu bổ sung muộn hoặc nhiều lần | Documents requested late or again
    detector: improper-supplement
    with: {allowed: 1, within: 3 working days, left: 10%}
    says: "{condition} | {condition}"
    severity: warning
    measures: [W9]
    source: ["Nghị định 61/2018/NĐ-CP: Điều 11, 15, 17, Điều 19 khoản 4"]
  missing-apology:
    title: Chưa xin lỗi, gửi phiếu xin lỗi chậm hoặc hẹn lại nhiều lần | Apology missing, late or repeated
    detector: missing-apology
    says: "{condition} | {condition}"
    severity: warning
    measures: [W11]
    source: ["Nghị định 61/2018/NĐ-CP: Điều 19 khoản 9"]
  # Office patterns: these show in three months of a district's cases, but not in a single case.
  easy-first:
    title: "Hồ sơ dễ xong trước, hồ sơ khó còn lại | Easy ones done, hard ones waiting"
    detector: easy-first
    with: {hard: 3, easy: 20, rest: 60%}
    says: "{holder} còn {count} hồ sơ khó chưa xử lý từ {from}, trong khi nhiều hồ sơ dễ đến sau đã xong | {holder} has {count} hard cases waiting since {from}, while many easy ones that came later are done"
    severity: note
    measures: [W20]
  # Readings: figures at a point in time, which neither praise nor blame anyone. Reports show only on-time-due,
  # handling-time, ageing and task-statuses. The others remain because configuration logs have recorded them in this edition.
  flow:
    title: Tình hình giải quyết hồ sơ | Status of cases
    reading: flow
    says: Kỳ trước chuyển sang cộng mới nhận bằng tất cả các dòng còn lại cộng lại | Carried over plus new equals the sum of all the other rows
  on-time:
    title: "Đúng hạn, trên số đã giải quyết | On time, of those settled"
    reading: on-time
    with: {among: settled}
    says: "Cách tính phổ biến nhất; không kể hồ sơ quá hạn còn để đó | The usual rate; it excludes overdue cases that are still open"
  on-time-due:
    title: "Đúng hạn, trên số đến hạn | On time, of those due"
    reading: on-time
    with: {among: due}
    says: Kể cả hồ sơ quá hạn chưa giải quyết xong | Includes overdue cases that are still open
  on-time-received:
    title: "Đúng hạn, trên số phải giải quyết | On time, of those to settle"
    reading: on-time
    with: {among: received}
    says: "Kể cả hồ sơ chưa đến hạn | Includes cases that are not due yet"
    source: ["Nghị định 61/2018/NĐ-CP, Điều 30 khoản 2"]
  handling-time:
    title: Thời gian giải quyết bình quân | Mean time to settle
    reading: handling-time
    says: "Giờ làm việc, cả lúc chờ người nộp và cơ quan khác | Working hours, including time spent waiting for the applicant and other agencies"
    source: ["Quyết định 766/QĐ-TTg ngày 23/6/2022"]
  ageing:
    title: Hồ sơ đang giải quyết theo tuổi | Open cases by age
    reading: ageing
    with: {days: "5, 10, 20, 60"}
    says: Tính từ ngày nhận hồ sơ lần đầu | Counted from the day the case was received
  task-statuses:
    title: Nhiệm vụ được giao | Assigned tasks
    reading: tasks
    with: {procedure: assigned-task}
    says: Bốn trạng thái theo hạn của văn bản giao việc | Four statuses, based on the due date in the assignment
  progress-766:
    title: "Tiến độ, Bộ chỉ số 766 (ước tính) | Progress, Decision 766 (an estimate)"
    reading: progress
    with: {points: 20}
    says: "20 điểm nhân với tỷ lệ hồ sơ xong đúng hạn hoặc còn trong hạn, trên tất cả hồ sơ phải giải quyết; yêu cầu bổ sung lần hai tính là quá hạn | 20 points times the share of all cases to settle that ended on time or are still within the limit; a second request for documents counts as late"
    source: ["Quyết định 766/QĐ-TTg ngày 23/6/2022"]
  one-door-9:
    title: "Chín chỉ số một cửa, điểm bình quân 0 đến 2 | The nine one-stop indices, mean of 0 to 2 points"
    reading: one-door
    says: Nhật ký chỉ cho thấy ba chỉ số đầu | Journals show only the first three
    source: ["Thông tư 01/2018/TT-VPCP, Điều 13"]
