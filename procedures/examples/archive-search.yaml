# yaml-language-server: $schema=../procedure.schema.json
# A search of an archive, for a fee that is paid before the copies are made. It is the example of a payment: the
# applicant is asked for the money, and only the bank's program or the cashier can say that it has come.
language: 1
procedure: archive-search
version: 1
title: Search of the archive
legal:
  basis: ["The rules of the record office, rule 4"]
  unverified: ["The office, its rules and its limits are invented"]
fee: £5 for each page that is found
roles: {archivist: Archivist, cashier: Cashier}
documents:
  invoice: Invoice
  fee_receipt: Receipt for the fee
  copies: Copies of the records
data:
  subject: {type: string, min: 3, max: 200, title: What to look for, help: "A name, a place or an event, with the years if you know them."}
  fee_due: {type: money, min: 1, title: Fee in pounds}
  fee_paid: {type: money, title: Amount paid in pounds}
clocks:
  legal:
    title: Time for the search
    basis: ["The rules of the record office, rule 4"]
    within: 5 working days
    paused_in: [payment]
    warn_at: 1 working day before
open: {title: Ask for a search, by: [applicant, archivist], needs: [subject], issues: receipt, to: search}
everywhere:
  withdraw: {title: Withdraw, by: [applicant, archivist], except: [copy], to: withdrawn} # not once the fee is paid
states:
  search:
    owner: archivist
    duty: Find the records, work out the fee and say how to pay it
    within: 3 working days
    moves:
      charge:
        title: Ask for the fee
        needs: [fee_due, reason, "invoice?"] # the reason tells the applicant where and how to pay
        issues: [notice, "invoice?"]
        take_back: false
        to: payment
      waive: {title: Charge nothing, to: copy}
      not_found: {title: Nothing was found, needs: [reason], issues: refusal, to: refused}
  payment:
    owner: cashier
    duty: Follow up the payment
    waits_for: applicant
    task: payment
    within: 10 days
    moves:
      paid:
        title: Paid
        by: [program, cashier]
        needs: [fee_paid, "fee_receipt?"]
        when: data.fee_paid >= data.fee_due
        issues: [receipt, "fee_receipt?"]
        to: copy
      unpaid: {title: Never paid, after: expiry, issues: notice, to: lapsed}
  copy:
    owner: archivist
    duty: Copy the records
    within: 2 working days
    moves:
      send: {title: Send the copies, needs: [copies], issues: result, to: done}
  done: {title: Sent, outcome: done}
  refused: {title: Nothing found, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
  lapsed: {title: Never paid, outcome: lapsed}
