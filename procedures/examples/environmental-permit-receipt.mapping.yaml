# How the public WABO receipt-phase log says what the procedure says. `motcua eventlog check` reads this file when it stands
# beside the procedure; the format is described in cmd/motcua/docs/reference/event-logs.md.
mapping: 1
procedure: environmental-permit-receipt
calendar: weekdays
offset: "+01:00"
attributes:
  activity: concept:name
  instant: time:timestamp
  lifecycle: lifecycle:transition
  officer: org:resource
  role: org:group
  unit: org:group
transitions: [complete]
roles:
  Group 1: handler
  Group 2: dispatch
  Group 3: authoriser
  Group 4: checker
  Group 7: handler
  Group 12: expert
  Group 13: expert
  Group 14: expert
  Group 15: expert
needs:
  deadline: case:deadline
activities:
  Confirmation of receipt: open
  T02 Check confirmation of receipt: check_confirmation
  T03 Adjust confirmation of receipt: adjust_confirmation
  T04 Determine confirmation of receipt: determine_confirmation
  T05 Print and send confirmation of receipt: send_confirmation
  T06 Determine necessity of stop advice: judge_advice
  T07-1 Draft intern advice aspect 1: draft_advice_1
  T07-2 Draft intern advice aspect 2: draft_advice_2
  T07-3 Draft intern advice hold for aspect 3: draft_advice_3
  T07-4 Draft internal advice to hold for type 4: draft_advice_4
  T07-5 Draft intern advice aspect 5: draft_advice_5
  T08 Draft and send request for advice: request_advice
  T09-1 Process or receive external advice from party 1: receive_advice_1
  T09-2 Process or receive external advice from party 2: receive_advice_2
  T09-3 Process or receive external advice from party 3: receive_advice_3
  T09-4 Process or receive external advice from party 4: receive_advice_4
  T10 Determine necessity to stop indication: decide_stop
  T11 Create document X request unlicensed: draft_document
  T12 Check document X request unlicensed: check_document
  T13 Adjust document X request unlicensed: adjust_document
  T14 Determine document X request unlicensed: determine_document
  T15 Print document X request unlicensed: print_document
  T16 Report reasons to hold request: draft_report
  T17 Check report Y to stop indication: check_report
  T18 Adjust report Y to stop indicition: adjust_report
  T19 Determine report Y to stop indication: determine_report
  T20 Print report Y to stop indication: print_report
