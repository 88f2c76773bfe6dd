language: 1
procedure: land-extract
version: 3
title: Trích lục đất | Land extract
legal: {basis: [Quy chế]}
classes: {remote: Miền núi | Remote}
roles:
  desk: Một cửa | Desk
  archive: Lưu trữ tỉnh | Provincial archive
documents:
  application: Đơn | Application
  record: Biên bản | Record
data:
  holder_name: {type: string, personal: true, title: Chủ đất | Landholder}
  place: {type: district, title: Xã nơi có đất | Ward of the plot}
  area: {type: integer, title: Diện tích | Area}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế], within: 20 working days, warn_at: 1 working day before}
open: {title: Nộp | File, by: desk, needs: [application, holder_name, place], to: prepare}
everywhere:
  withdraw: {title: Rút | Withdraw, to: withdrawn}
states:
  prepare:
    owner: desk
    duty: Chuẩn bị | Prepare
    within: 1 working day
    transitions: {send: {title: Gửi | Send, to: at_ward}}
  at_ward:
    at: place
    owner: desk
    duty: Đo đạc | Survey the plot
    within: 2 working days
    steps:
      measure: {owner: officer@land, duty: Đo | Measure, needs: [record], within: [{when: "'remote' in classes", within: 20 working hours}, 1 working day]}
      approve: {owner: signer, duty: Duyệt | Approve, within: 4 working hours, decides: true}
      seal: {owner: clerk, duty: Đóng dấu | Seal}
    transitions:
      surveyed: {title: Đã đo | Surveyed, needs: [record, area], to: at_archive}
      return_case: {title: Trả lại | Return, needs: [reason], sends_back: true, to: prepare}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
      remind: {title: Nhắc | Remind}
      give_up: {title: Thôi | Give up, by: desk, to: withdrawn}
  at_archive:
    at: archive
    owner: desk
    duty: Tra cứu | Search the archive
    within: 3 working days
    transitions: {answer: {title: Trả lời | Answer, issues: result, to: done}}
  done: {title: Xong | Done, outcome: done}
  refused: {title: Đã từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
