# Every kind of limit that depends on a date or leaves days out, and every kind of repeat.
language: 1
procedure: objection
version: 1
title: Objection
legal: {basis: [Act]}
roles: {desk: Desk}
data:
  announced: {type: date, title: Day of the decision}
  hearing: {type: date, title: Hearing}
timers:
  legal: {title: Limit, basis: [Act], within: 12 weeks from announced, paused_in: [repair], warn_at: every 10 working days after}
  fire: {title: Fire result, basis: [Act], within: 5 days before expiry of legal}
  fresh: {title: Time to object, basis: [Act], within: 20 days from announced, deadline: false}
  papers: {title: Papers, basis: [Act], within: 10 days before hearing, deadline: false}
  public: {title: Comments, basis: [Act], within: 21 days, not_counting: [holidays, 9 March to 11 March], deadline: false}
  valid: {title: Year, basis: [Act], within: until next 31 March, deadline: false}
open: {title: Receive, by: desk, needs: [announced, hearing], to: decide}
states:
  decide:
    owner: desk
    duty: Decide
    within: 20 weeks
    transitions:
      sign: {title: Sign, to: done}
      ask: {title: Ask, to: repair}
      post: {title: Post, at_most: 1, to: posting}
      file: {title: File papers, when: "!clocks.papers.expired"}
      accept: {title: Accept, when: "!clocks.fresh.expired"}
      redate: {title: Change the dates, needs: ["announced?", "hearing?"]}
      extend: {title: Extend, at_most: 1, extends: {legal: 7 days}}
      hold: {title: Hold, suspends: 7 days}
  repair:
    owner: desk
    duty: Wait
    waits_for: applicant
    within: 4 weeks
    transitions:
      back: {title: Back, to: decide}
      chase: {title: Reminder, after: every 5 days, issues: notice}
  posting:
    owner: desk
    duty: Post
    waits_for: date
    within: 30 days from announced
    transitions: {over: {title: Over, after: expiry, to: decide}}
  done: {title: Done, outcome: done}
