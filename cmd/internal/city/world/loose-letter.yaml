# yaml-language-server: $schema=../../../../procedures/procedure.schema.json
# An office's everyday letters, some quick and some that take weeks. The simulation uses them to show an office's working patterns.
language: 1
procedure: loose-letter
version: 1
title: Công văn trả lời | Letter of reply
legal:
  basis: [Quy trình của thành phố mô phỏng]
  unverified: [mọi thời hạn]
roles:
  writer: Người soạn thảo | Writer
  signer: Người ký | Signer
documents:
  request: Văn bản đề nghị | Request
  study: Kết quả nghiên cứu | Study
  draft: Dự thảo | Draft
data:
  hard: {type: boolean, by: applicant, title: Việc khó | Hard to answer}
timers:
  reply:
    title: Thời hạn trả lời | Time limit to reply
    basis: [Quy trình của thành phố mô phỏng]
    within:
      - {when: data.hard, within: 20 working days}
      - 5 working days
open: {title: Đề nghị | Request, by: [applicant, writer], needs: [request, hard], to: write}
states:
  write:
    owner: writer
    duty: "Nghiên cứu, soạn thảo | Study the matter, draft the letter"
    within:
      - {when: data.hard, within: 18 working days}
      - 4 working days
    transitions:
      study: {title: Ghi kết quả nghiên cứu | Add a study, needs: [study]}
      submit: {title: Trình ký | Submit for signature, needs: [draft], to: sign}
      void: {title: Hủy vì nhập nhầm | Void as entered by mistake, needs: [reason], to: voided}
  sign:
    owner: signer
    duty: Ký và gửi | Sign and send
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, issues: result, to: answered}
  answered: {title: Đã trả lời | Answered, outcome: done}
  voided: {title: Đã hủy vì nhập nhầm | Voided as entered by mistake, outcome: cancelled}
