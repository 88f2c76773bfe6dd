# yaml-language-server: $schema=../procedure.schema.json
# An example of a payment: a search of an archive, with a fee that must be paid before the copies are made.
# The applicant is asked to pay, but only the bank's program or the cashier can confirm that the money has arrived.
language: 1
procedure: archive-search
version: 1
title: Tra cứu tài liệu lưu trữ | Search of the archive
legal:
  basis: ["Nội quy lưu trữ, Điều 4 (rules of the record office, rule 4)"]
  unverified: ["The office, its rules and its limits are invented"]
fee: Tính theo số trang tìm được | It depends on the number of pages that are found
roles: {archivist: Lưu trữ viên | Archivist, cashier: Thủ quỹ | Cashier}
documents:
  invoice: Thông báo nộp phí | Invoice
  fee_receipt: Biên lai thu phí | Receipt for the fee
  copies: Bản sao tài liệu | Copies of the records
data:
  subject: {type: string, min: 3, max: 200, title: Nội dung cần tìm | What to look for,
    help: "Tên người, địa danh hoặc sự kiện, kèm năm nếu biết. | A name, a place or an event, with the years if you know them."}
  fee_due: {type: money, min: 1, title: Phí phải nộp | Fee}
  fee_paid: {type: money, title: Số tiền đã nộp | Amount paid}
timers:
  legal:
    title: Thời hạn tra cứu | Time for the search
    basis: ["Nội quy lưu trữ, Điều 4 (rules of the record office, rule 4)"]
    within: 5 working days
    paused_in: [payment]
    warn_at: 1 working day before
open: {title: Đề nghị tra cứu | Ask for a search, by: [applicant, archivist], needs: [subject], issues: receipt, to: search}
everywhere:
  withdraw: {title: Rút yêu cầu | Withdraw, by: [applicant, archivist], except: [copy], to: withdrawn} # not allowed after the fee is paid
states:
  search:
    owner: archivist
    duty: "Tìm tài liệu, tính phí và hướng dẫn cách nộp | Find the records, work out the fee and say how to pay it"
    within: 3 working days
    transitions:
      charge:
        title: Yêu cầu nộp phí | Ask for the fee
        needs: [fee_due, reason, "invoice?"] # the reason tells the applicant where and how to pay
        issues: [notice, "invoice?"]
        take_back: false
        to: payment
      waive: {title: Không thu phí | Charge nothing, to: copy}
      not_found: {title: Không tìm thấy tài liệu | Nothing was found, needs: [reason], issues: refusal, to: refused}
  payment:
    owner: cashier
    duty: Theo dõi việc nộp phí | Follow up the payment
    waits_for: applicant
    task: payment
    within: 10 days
    transitions:
      paid:
        title: Đã nộp phí | Paid
        by: [program, cashier]
        needs: [fee_paid, "fee_receipt?"]
        when: data.fee_paid >= data.fee_due
        issues: [receipt, "fee_receipt?"]
        to: copy
      unpaid: {title: Không nộp phí | Never paid, after: expiry, issues: notice, to: lapsed}
  copy:
    owner: archivist
    duty: Sao chụp tài liệu | Copy the records
    within: 2 working days
    transitions:
      send: {title: Gửi bản sao | Send the copies, needs: [copies], issues: result, to: done}
  done: {title: Đã gửi bản sao | The copies were sent, outcome: done}
  refused: {title: Không tìm thấy tài liệu | Nothing found, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
  lapsed: {title: Không nộp phí | Never paid, outcome: lapsed}
