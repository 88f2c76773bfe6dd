language: 1
procedure: land
version: 1
title: Giấy chứng nhận quyền sử dụng đất | Land certificate
legal: {basis: [Mẫu]}
roles:
  ward: Uỷ ban nhân dân phường | Ward
  branch: Chi nhánh Văn phòng đăng ký đất đai | Land registration branch
documents:
  confirmation: Văn bản xác nhận | Confirmation
timers:
  legal: {title: Thời hạn giải quyết | Time limit, basis: [Mẫu], within: 20 working days}
open: {title: Tiếp nhận | Receive, by: ward, issues: receipt, to: confirm}
states:
  confirm:
    owner: ward
    duty: Xác nhận nguồn gốc đất | Confirm the origin of the land
    within: 5 working days
    transitions:
      send: {title: Chuyển đăng ký | Send for registration, needs: ["confirmation?"], to: register}
  register:
    owner: branch
    duty: Đăng ký, trình ký | Register, submit for signature
    within: 10 working days
    transitions:
      return: {title: Trả lại phường | Return to the ward, needs: [reason], sends_back: true, to: confirm}
      register: {title: Đã đăng ký | Registered, issues: result, to: done}
  done: {title: Đã cấp | Issued, outcome: done}
