# A task that the office gives to one of several units, with every way to get rid of it.
language: 1
procedure: task
version: 1
title: Việc được giao | A task
legal: {basis: [Quy chế làm việc]}
roles: {office: Văn phòng | Office, lead: Đơn vị chủ trì | Lead unit, department: Sở | Department, head: Lãnh đạo | Head}
documents: {question: Câu hỏi | Question, draft: Dự thảo | Draft, position: Văn bản nêu ý kiến | Written position, paper: Giấy tờ của người dân | The applicant's paper}
data: {competent: {type: string, title: Đơn vị được cho là có thẩm quyền | Unit thought to be competent}}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế làm việc], within: 60 working days, paused_in: [waiting, consulting]}
open: {title: Giao việc | Assign, by: [office, lead], to: route}
states:
  route:
    owner: office
    duty: Giao đơn vị chủ trì | Give it to the lead unit
    within: 4 working hours
    transitions:
      place: {title: Giao | Give, issues: notice, to: work}
  work:
    owner: lead
    duty: Thực hiện | Do it
    within: 10 working days
    forward_to: [department]
    transitions:
      not_ours:
        title: Không thuộc thẩm quyền | Not ours
        needs: [reason, "competent?"]
        choose:
          - {when: count.not_ours < 4, sends_back: true, to: route}
          - {to: ruled}
      ask: {title: Hỏi cấp trên | Ask the department, needs: [reason, "position?"], to: asked}
      record: {title: Ghi ý kiến | Put it on record, needs: [position]}
      consult: {title: Lấy ý kiến | Consult, needs: [question], to: consulting}
      consult_twice: {title: Lấy ý kiến tối đa hai lần | Consult at most twice, needs: [question], at_most: 2, to: consulting}
      request: {title: Yêu cầu bổ sung | Ask for papers, needs: [reason, lacks], issues: supplement_request, to: waiting}
      request_twice: {title: Yêu cầu bổ sung tối đa hai lần | Ask for papers at most twice, needs: [reason, lacks], at_most: 2, issues: supplement_request, to: waiting}
      more_time: {title: Gia hạn | Take more time, needs: [reason], extends: {legal: 5 working days}}
      show: {title: Trình lãnh đạo đơn vị xem | Show the head of the unit, to: shown}
      submit: {title: Trình ký | Submit, needs: ["draft?"], to: sign}
      propose_refusal: {title: Trình từ chối | Propose a refusal, needs: [reason, "draft?"], to: sign}
  asked:
    owner: department
    duty: Trả lời cấp dưới | Answer
    within: 15 working days
    transitions:
      answer: {title: Trả lời | Answer, needs: [reason], sends_back: true, to: work}
      silence: {title: Im lặng là đồng ý | Silence agrees, after: expiry, to: done}
  ruled:
    owner: head
    duty: Chỉ định đơn vị chủ trì | Name the lead unit
    within: 2 working days
    transitions:
      name: {title: Chỉ định | Name it, needs: [position], to: ordered}
  ordered:
    owner: lead
    duty: Thực hiện theo chỉ định | Do it as ruled
    within: 10 working days
    transitions:
      finish: {title: Làm xong | Finish it, needs: [draft], to: sign}
  consulting:
    owner: lead
    duty: Theo dõi ý kiến | Follow up the answers
    waits_for: child
    within: 10 working days
    opens:
      first: {procedure: opinion, at: department, with: {question: question}}
      second: {procedure: opinion, at: head, with: {question: question}}
    transitions:
      attach: {title: Nộp thêm giấy tờ | Attach a paper, by: applicant, needs: [paper]}
      answered: {title: Đủ ý kiến | All have answered, after: all children, to: work}
  waiting:
    owner: lead
    duty: Chờ bổ sung | Wait for the papers
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, lead], needs: ["paper?"], to: work}
  shown:
    owner: lead
    duty: Xem dự thảo | Look at the draft
    within: 1 working day
    transitions:
      redo: {title: Làm lại | Do it again, needs: [reason], sends_back: true, to: work}
      fine: {title: Được | Fine, to: sign}
  sign:
    owner: head
    duty: Ký hoặc trả lại | Sign or send back
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], to: stamp}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, to: work}
  stamp:
    owner: office
    duty: Đóng dấu | Stamp it
    within: 4 working hours
    transitions:
      stamped: {title: Đã đóng dấu | Stamped, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
