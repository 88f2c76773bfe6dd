language: 1
procedure: public-posting
version: 1
title: Niêm yết công khai | Public posting
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  land_office: Văn phòng đất đai | Land office
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 20 working days, paused_in: [posting]}
open: {title: Tiếp nhận | Receive, by: land_office, issues: receipt, to: check}
states:
  check:
    owner: land_office
    duty: Kiểm tra và niêm yết | Check and post
    within: 10 working days
    transitions:
      post: {title: Niêm yết | Post, issues: notice, to: posting}
  posting:
    owner: land_office
    duty: Theo dõi niêm yết | Watch the posting
    waits_for: date
    within: 15 days
    transitions:
      object: {title: Có ý kiến phản đối | Objection, by: [applicant, land_office], needs: [reason]}
      posted: {title: Hết niêm yết | Posting ends, after: expiry, to: close_posting}
  close_posting:
    owner: land_office
    duty: Kết thúc niêm yết và cấp giấy | Close the posting and issue
    within: 10 working days
    transitions:
      issue: {title: Cấp giấy | Issue, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
