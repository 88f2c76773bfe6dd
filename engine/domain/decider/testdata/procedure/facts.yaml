# Guards that read every kind of fact.
language: 1
procedure: facts
version: 1
title: Sự kiện | Facts
legal: {basis: [Văn bản thử | A test text]}
roles:
  desk: Một cửa | Desk
  fire: Phòng cháy | Fire police
documents:
  question: Câu hỏi | Question
data:
  secret: {type: string, personal: true, title: Bí mật | Secret}
  paid: {type: money, title: Đã nộp | Paid}
  meets_at: {type: instant, title: Họp lúc | Meets at}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Văn bản thử | A test text]
    within: 5 working days
  meeting:
    title: Họp | Meeting
    basis: [Văn bản thử | A test text]
    within: until meets_at
    starts: [work]
    warn_at: [1 working day before]
open: {title: Nộp | Submit, by: desk, needs: [question, "secret?", "meets_at?"], to: wait}
states:
  wait:
    owner: desk
    duty: Chờ | Wait
    waits_for: applicant
    within: 30 days
    transitions:
      come: {title: Đến | Come, needs: ["paid?", meets_at], to: work}
  work:
    owner: desk
    duty: Làm | Work
    within: 2 working days
    opens:
      opinion: {procedure: opinion, at: fire, when: visits.work == 1, with: {question: question}}
    transitions:
      again: {title: Lại | Again, needs: ["paid?"], sends_back: true, to: wait}
      known: {title: Biết | Known, when: has(data.secret)}
      thrice: {title: Ba lần | Thrice, when: visits.work == 3}
      once: {title: Một lần | Once, when: count.once == 0}
      rich: {title: Giàu | Rich, when: "has(data.paid) && data.paid > 1000000"}
      asked: {title: Đã hỏi | Asked, when: children.opinion.outcome == 'done' && children.opinion.state == 'agreed'}
      early: {title: Sớm | Early, when: "has(data.meets_at) && data.meets_at == data.meets_at"}
      hold: {title: Dừng | Hold, needs: [meets_at], suspends: until meets_at}
      joined: {title: Đủ | Joined, after: all children}
      promise: {title: Hẹn | Promise, needs: [reason, meets_at], issues: apology}
      end: {title: Xong | Finish, to: done}
  done: {title: Xong | Done, outcome: done}
