# An expert examines, a leader signs. The case may rest, wait for another body,
# be sent back or withdrawn.
language: 1
procedure: licence
version: 1
title: Giấy phép | Permit
legal: {basis: [Luật Xây dựng]}
roles: {desk: Một cửa | Desk, expert: Chuyên viên | Expert, leader: Lãnh đạo | Leader}
documents: {draft: Dự thảo | Draft}
data:
  complex: {type: boolean, title: Phức tạp | Complex}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Luật Xây dựng]
    within: [{when: "has(data.complex) && data.complex", within: 20 working days}, 15 working days]
    paused_in: [asked]
    warn_at: [1 working day before]
open: {title: Nhận | Receive, by: [desk], needs: ["complex?"], to: examine}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, desk], to: withdrawn}
  rest: {title: Tạm dừng | Let it rest, by: [expert, leader], except: [asked], needs: [reason], suspends: Đến khi hết lý do | Until the ground has gone}
states:
  examine:
    owner: expert
    duty: "Thẩm định, dự thảo | Examine, draft"
    within: 10 working days
    warn_at: [50%]
    transitions:
      ask: {title: Hỏi cơ quan khác | Ask another body, to: asked}
      visit: {title: Kiểm tra thực địa | Visit the site}
      submit: {title: Trình ký | Submit, needs: ["draft?"], to: sign}
  asked:
    owner: expert
    duty: Theo dõi trả lời | Follow up the answer
    waits_for: agency
    within: 30 days
    transitions:
      answered: {title: Đã trả lời | Answered, to: examine}
  sign:
    owner: leader
    duty: Ký hoặc trả lại | Sign or send back
    within: 1 working day
    forward_to: [desk]
    transitions:
      sign: {title: Ký | Sign, to: done}
      return: {title: Trả lại | Return, needs: [reason], sends_back: true, to: examine}
  done: {title: Xong | Done, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
