# A step that a program does, and that an officer can start again with another input. Its limits depend on dates.
language: 1
procedure: survey
version: $VERSION
title: Trích lục thửa đất | Land survey
legal: {basis: [Luật Đất đai 2024], decision: $VERSION/QĐ}
roles: {desk: Một cửa | Desk, examiner: Thẩm định | Examiner}
data:
  owner: {type: string, personal: true, title: Chủ hộ | Owner}
  plot: {type: integer, by: applicant, title: Số thửa | Plot}
  extract: {type: string, title: Trích lục | Extract}
  notified: {type: date, by: applicant, title: Ngày thông báo | Day of the notice}
timers:
  answer: {title: Trả lời | Answer, basis: [Luật], within: 12 days from notified, not_counting: [holidays, 20 November to 22 November], deadline: false}
  early: {title: Báo trước | Advance notice, basis: [Luật], within: 1 working day before expiry of legal}
  papers: {title: Nộp giấy | Papers, basis: [Luật], within: 2 days before notified, deadline: false}
  season: {title: Mùa đo | Season, basis: [Luật], within: until next 25 November, deadline: false}
  legal: {title: Thời hạn | Time limit, basis: [Luật Đất đai 2024], within: [{when: data.plot > 2, within: 9 days from notified}, $DAYS working days]}
open: {title: Nộp | File, by: [desk, applicant], needs: [owner, plot, notified], issues: receipt, to: lookup}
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
      again: {title: Tra lại | Look up again, needs: [plot, "notified?"], at_most: 3, to: lookup}
  done: {title: Xong | Done, outcome: done, national_status: 9}
