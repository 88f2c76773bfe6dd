language: 1
procedure: house
version: 1
title: Giấy phép nhà cao tầng | Permit for a tall house
legal: {basis: [Mẫu]}
roles:
  decider: Cơ quan cấp phép | The body that decides
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 15 working days}
open: {title: Nộp | File, by: [applicant, decider], issues: receipt, to: check}
states:
  check:
    owner: decider
    duty: Thụ lý | Take it on
    within: 3 working days
    transitions:
      refuse: {title: Không thuộc thẩm quyền | Not competent, needs: [reason], issues: refusal, to: refused}
      grant: {title: Cấp phép | Grant, issues: result, to: done}
  done: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
