language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Mẫu]}
roles: {office: Phòng | Office, fire: Phòng cháy | Fire police, roads: Giao thông | Roads}
data:
  width: {type: integer, title: Bề rộng đường | Width of the road}
open: {title: Nhận | Receive, by: office, to: work}
states:
  work:
    owner: office
    duty: Xem xét | Examine
    within: 10 working days
    transitions:
      consult: {title: Lấy ý kiến | Consult, to: wait}
  wait:
    owner: office
    duty: Chờ ý kiến | Wait for the opinions
    waits_for: child
    within: 10 working days
    opens:
      fire: {procedure: view, at: fire, when: visits.wait == 1}
      roads: {procedure: view, at: roads, returns: {width: width}}
    transitions:
      answered: {title: Đủ ý kiến | All have answered, after: all children, to: decide}
      go_on: {title: Không chờ nữa | Stop waiting, to: decide}
  decide:
    owner: office
    duty: Quyết định | Decide
    within: 10 working days
    transitions:
      grant: {title: Cấp | Grant, when: "!('refused' in outcomes)", to: granted}
      refuse: {title: Từ chối | Refuse, to: refused}
      again: {title: Làm lại | Rework, needs: reason, sends_back: true, to: work}
  granted: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
