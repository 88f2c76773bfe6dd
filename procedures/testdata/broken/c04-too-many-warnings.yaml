# More warnings than a case remembers.
language: 1
procedure: sample
version: 1
title: Mẫu | Sample
legal: {basis: [Nghị định 1]}
roles:
  desk: Bộ phận Một cửa | One-stop desk
  signer: Lãnh đạo | Signatory
documents:
  application: Đơn | Application
data:
  floors: {type: integer, title: Số tầng | Floors}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Nghị định 1]
    within: 5 working days
    warn_at: [1%, 2%, 3%, 4%, 5%, 6%, 7%, 8%, 9%, 10%, 11%, 12%, 13%, 14%, 15%, 16%, 17%, 18%, 19%, 20%, 21%, 22%, 23%, 24%, 25%, 26%, 27%, 28%, 29%, 30%, 31%, 32%, 33%, 34%, 35%, 36%, 37%, 38%, 39%, 40%, 41%, 42%, 43%, 44%, 45%, 46%, 47%, 48%, 49%, 50%, 51%, 52%, 53%, 54%, 55%, 56%, 57%, 58%, 59%, 60%, 61%, 62%, 63%, 64%, 65%]
    stops: [collect]
    paused_in: [supplement]
open: {title: Tiếp nhận | Receive, by: desk, needs: [application, floors], issues: receipt, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 2 working days
    transitions:
      submit: {title: Trình ký | Submit, to: sign}
      request: {title: Yêu cầu bổ sung | Request, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
  supplement:
    owner: desk
    duty: Theo dõi | Follow up
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], needs: application, to: check}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  sign:
    owner: signer
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, not_by: submit, to: collect}
      send_back: {title: Trả lại | Send back, needs: reason, sends_back: true, to: check}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: Lúc nào cũng được | At any time
    transitions:
      give: {title: Trả | Give, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
