language: 1
procedure: file
version: 1
title: Hồ sơ hai người | Four eyes
legal: {basis: [Mẫu]}
roles:
  specialist: Chuyên viên | Specialist
  head: Trưởng phòng | Head
  chair: Chủ tịch | Chairperson
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 3 working days}
open: {title: Tiếp nhận | Receive, by: specialist, issues: receipt, to: appraise}
states:
  appraise:
    owner: specialist
    duty: Thẩm định | Appraise
    within: 1 working day
    transitions:
      appraise: {title: Thẩm định xong | Appraised, to: approve}
  approve:
    owner: head
    duty: Duyệt | Approve
    within: 1 working day
    transitions:
      approve: {title: Duyệt | Approve, not_by: [appraise], issues: result, to: done}
      escalate: {title: Trình chủ tịch | To the chairperson, after: expiry, to: decide}
  decide:
    owner: chair
    duty: Quyết định thay | Decide instead
    within: 1 working day
    transitions:
      approve: {not_by: [appraise], issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
