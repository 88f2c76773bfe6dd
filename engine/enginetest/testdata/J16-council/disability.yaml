language: 1
procedure: disability
version: 1
title: Xác định khuyết tật | Disability level
legal: {basis: [Mẫu]}
roles:
  office: Uỷ ban nhân dân | People's Committee
  panel: Hội đồng phúc tra | Review panel
timers:
  legal: {title: Thời hạn chung | Time limit, basis: [Mẫu], within: 25 working days, paused_in: [objection]}
  issuing: {title: Thời hạn niêm yết và cấp | Time limit to post and issue, basis: [Mẫu], within: 5 working days, starts: [post], paused_in: [objection]}
open: {title: Tiếp nhận | Receive, by: office, issues: receipt, to: council}
states:
  council:
    owner: office
    duty: Họp hội đồng | Hold the council
    within: 20 working days
    transitions:
      minutes: {title: Có biên bản | Minutes made, to: post}
  post:
    owner: office
    duty: Niêm yết và cấp giấy | Post and issue
    within: 5 working days
    transitions:
      object: {title: Có phản đối | Objection, by: [applicant, office], needs: [reason], at_most: 1, to: objection}
      issue: {title: Cấp giấy | Issue, issues: result, to: done}
  objection:
    owner: office
    duty: Chờ trả lời phản đối | Wait for the answer
    waits_for: child
    within: 6 working days
    opens:
      objection: {procedure: objection, at: panel}
    transitions:
      answered: {title: Đã trả lời | Answered, after: all children, to: post}
  done: {title: Xong | Done, outcome: done}
