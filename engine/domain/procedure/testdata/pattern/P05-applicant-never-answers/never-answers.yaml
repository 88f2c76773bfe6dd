language: 1
procedure: never-answers
version: 1
title: Người nộp không trả lời | Applicant never answers
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
documents:
  paper: Giấy tờ bổ sung | The missing paper
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: supplement}
states:
  supplement:
    owner: one_stop
    duty: Theo dõi việc bổ sung | Follow up the supplement
    waits_for: applicant
    within: 90 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: applicant, needs: [paper], to: done}
      lapse: {title: Hết hạn bổ sung | Lapsed, after: expiry, issues: notice, to: lapsed}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed}
