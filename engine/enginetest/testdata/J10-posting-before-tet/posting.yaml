language: 1
procedure: posting
version: 1
title: Niêm yết | Posting
legal: {basis: [Mẫu]}
roles:
  office: Uỷ ban nhân dân | People's Committee
open: {title: Niêm yết | Post, by: office, issues: notice, to: posting}
states:
  posting:
    owner: office
    duty: Theo dõi niêm yết | Watch the posting
    waits_for: date
    within: 15 days
    transitions:
      object: {title: Phản đối | Object, by: [applicant, office], needs: [reason]}
      posted: {title: Hết niêm yết | Posting ends, after: expiry, to: close}
  close:
    owner: office
    duty: Kết thúc niêm yết | Close the posting
    within: 8 working hours
    transitions:
      end: {title: Kết thúc | Close, to: done}
  done: {title: Xong | Done, outcome: done}
