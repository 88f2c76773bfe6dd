language: 1
procedure: papers
version: 1
title: Hồ sơ rút được | A dossier that can be withdrawn
legal: {basis: [Mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  specialist: Chuyên viên | Specialist
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 10 working days}
open: {title: Tiếp nhận | Receive, by: [one_stop, applicant], issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop, specialist], to: withdrawn}
states:
  check:
    owner: specialist
    duty: Thẩm định | Examine
    within: 10 working days
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: done}
  done: {title: Đã cấp | Granted, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
