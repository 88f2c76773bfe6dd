# A step that a program does, and that an officer can start again with another input.
language: 1
procedure: survey
version: $VERSION
title: Trích lục thửa đất | Land survey
legal: {basis: [Luật Đất đai 2024], decision: $VERSION/QĐ}
roles: {desk: Một cửa | Desk, examiner: Thẩm định | Examiner}
data:
  owner: {type: string, personal: true, title: Chủ hộ | Owner}
  plot: {type: integer, title: Số thửa | Plot}
  extract: {type: string, title: Trích lục | Extract}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật Đất đai 2024], within: $DAYS working days}
open: {title: Nộp | File, by: [desk, applicant], needs: [owner, plot], issues: receipt, to: lookup}
states:
  lookup:
    national_status: 4
    owner: examiner
    duty: Tra sổ đất | Look the plot up
    task: lookup
    attempts: 3
    within: 30 minutes
    transitions:
      found: {title: Đã thấy | Found, by: program, needs: [extract], to: decide}
      failed: {title: Lỗi | Failed, after: failure, to: decide}
      silent: {title: Không trả lời | No answer, after: expiry, to: decide}
  decide:
    national_status: 4
    owner: examiner
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, to: done}
      again: {title: Tra lại | Look up again, needs: [plot], at_most: 3, to: lookup}
  done: {title: Xong | Done, outcome: done, national_status: 9}
