# The desk takes missing documents, either with the move that goes on or one by one. An opinion may be asked for.
language: 1
procedure: papers
version: 1
title: Giấy tờ | Papers
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, expert: Chuyên viên | Expert}
documents: {plan: Bản vẽ | Plan}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Luật], within: 5 working days, paused_in: [lacking]}
open: {title: Nhận | Receive, by: [desk], to: examine}
states:
  examine:
    owner: expert
    duty: Thẩm định | Examine
    within: 3 working days
    transitions:
      ask: {title: Yêu cầu | Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
      consult: {title: Hỏi | Consult, to: consulting}
      sign: {title: Ký | Sign, to: done}
  lacking:
    owner: desk
    duty: Chờ bổ sung | Await the documents
    waits_for: applicant
    within: 30 days
    transitions:
      bring: {title: Nộp | Bring, by: [applicant, desk], needs: [plan]}
      supplied: {title: Đã bổ sung | Supplied, needs: ["plan?"], to: examine}
  consulting:
    owner: expert
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 10 days
    opens:
      second: {at: expert, within: 3 working days, silence: agrees}
    transitions:
      answered: {title: Đã trả lời | Answered, after: all children, to: examine}
  done: {title: Xong | Done, outcome: done}
