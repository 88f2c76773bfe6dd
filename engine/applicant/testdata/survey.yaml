# A child that deals with the applicant.
language: 1
procedure: survey
version: 1
title: SECRET survey
legal: {basis: [Markets Act]}
roles: {surveyor: Surveyor}
documents: {deed: Title deed, map: Map, memo: Memorandum, signed: Certificate of survey}
open: {title: Ask, by: parent, to: study}
everywhere:
  withdraw: {title: Withdraw, by: [applicant, parent], to: withdrawn}
  comment: {title: Comment, by: applicant, needs: [reason]}
states:
  study:
    owner: surveyor
    duty: Survey the site
    within: 5 working days
    transitions:
      request: {title: Ask for more, needs: [reason, lacks, "memo?"], at_most: 1, issues: supplement_request, to: lacking}
      show: {title: Show the map, needs: [map, "reason?"], at_most: 1, issues: map, to: confirm}
      hurry: {title: Hurry, by: applicant}
      finish: {title: Finish, needs: ["signed?", "reason?"], issues: result, to: surveyed}
      refuse: {title: Refuse, needs: [reason, "signed?"], issues: refusal, to: refused}
  lacking:
    owner: surveyor
    duty: Await the documents
    waits_for: applicant
    within: 10 days
    transitions:
      supplied: {title: Send, by: [applicant, surveyor], needs: ["deed?"], issues: receipt, to: study}
  confirm:
    title: Check the map
    owner: surveyor
    duty: Await the answer
    waits_for: applicant
    within: 3 days
    transitions:
      agree: {title: Agree, by: applicant, to: study}
  surveyed: {title: Surveyed, outcome: done}
  refused: {title: Refused, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
