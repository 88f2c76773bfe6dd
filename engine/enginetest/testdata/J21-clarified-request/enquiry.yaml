language: 1
procedure: enquiry
version: 1
title: Request for records
legal: {basis: [Records Act]}
roles: {clerk: Clerk}
timers:
  legal:
    title: Time to answer
    basis: [Records Act]
    within: 20 working days
    restarts: [clarified, answered]
    paused_in: [question]
  draft: {title: Time to draft, basis: [Office rule], within: 10 working days, stops: [review]}
open: {title: Receive, by: clerk, issues: receipt, to: write}
states:
  write:
    owner: clerk
    duty: Draft the answer
    within: 10 working days
    transitions:
      clarified: {title: The request was clarified}
      ask: {title: Ask, to: question}
      submit: {title: Submit, to: review}
  question:
    owner: clerk
    duty: Await the reply
    waits_for: applicant
    within: 30 days
    transitions: {answered: {title: Answered, to: write}}
  review: {owner: clerk, duty: Send the answer, within: 8 working days, transitions: {send: {title: Send, issues: result, to: done}}}
  done: {title: Done, outcome: done}
