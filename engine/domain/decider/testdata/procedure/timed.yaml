# What happens by itself: runs, children that were never needed, guards that
# fail, roles bound to nobody.
language: 1
procedure: timed
version: 1
title: Tự động | By itself
legal: {basis: [Văn bản thử | A test text]}
roles:
  desk: Một cửa | Desk
  expert: Chuyên viên | Expert
  boss: Cấp trên | Superior
documents:
  question: Câu hỏi | Question
data:
  remote: {type: boolean, title: Vùng xa | Remote}
  parts: {type: integer, title: Số phần | Parts}
timers:
  reply:
    title: Trả lời | Reply
    basis: [Văn bản thử | A test text]
    within: [{when: data.remote, within: 6 working days}, 4 working days]
    starts: [work]
    stops: [supplement, consult]
  first:
    title: Bước đầu | First step
    basis: [Văn bản thử | A test text]
    within: 1 working day
    stops: [work]
open: {title: Nộp | Submit, by: desk, needs: [question, remote, parts], to: receive}
states:
  receive:
    owner: desk
    duty: Nhận | Receive
    within: 1 working day
    transitions:
      take: {title: Nhận | Take, needs: ["remote?"], to: work}
  work:
    owner: expert
    duty: Làm | Work
    within: 2 working days
    transitions:
      ask: {title: Hỏi thêm | Ask, to: supplement}
      consult: {title: Lấy ý kiến | Consult, to: consult}
      divide: {title: Chia | Divide, after: 1 working day, when: 6 / data.parts > 2, issues: notice}
      escalate: {title: Chuyển lên | Escalate, after: expiry, to: above}
      late: {title: Trễ | Late, after: expiry of reply, issues: notice}
  supplement:
    owner: desk
    duty: Chờ | Wait
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Bổ sung | Supplied, to: work}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  consult:
    owner: expert
    duty: Chờ ý kiến | Wait for opinions
    waits_for: child
    within: 5 working days
    opens:
      opinion: {procedure: opinion, at: boss, when: data.parts > 100, with: {question: question}}
    transitions:
      answered: {title: Đủ | All in, after: all children, to: above}
  above:
    owner: boss
    duty: Quyết | Decide
    within: 2 working days
    transitions:
      decide: {title: Quyết định | Decide, to: done}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
