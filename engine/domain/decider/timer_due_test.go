package decider

// timerProcedure has a step and a wait with limits of their own, and a step and a wait that get the rest of the total.
const timerProcedure = `language: 1
procedure: timers
version: 2
title: Thử | Test
legal: {basis: [A law]}
roles: {desk: Desk, expert: Expert}
data:
  heard_on: {type: date, title: Date of the hearing}
  large: {type: boolean, title: Large}
timers:
  legal: {title: Time limit, basis: [A law], within: 10 working days}
open: {title: File, by: desk, needs: [large, "heard_on?"], to: work}
states:
  work:
    owner: expert
    duty: Examine
    within: 2 working days
    warn_at: [1 working day before]
    transitions:
      extend: {title: Extend, at_most: 1, extends: {legal: 5 working days}}
      drop: {title: Drop, to: dropped}
      ask: {title: Ask, to: wait}
  wait:
    owner: desk
    duty: Wait
    waits_for: agency
    within: 2 working days
    transitions: {hear: {title: Hear, to: rest}}
  rest: {owner: expert, duty: Decide, within: rest of the total, transitions: {post: {title: Post, to: rest_wait}}}
  rest_wait:
    owner: desk
    duty: Wait
    waits_for: agency
    within: rest of the total
    transitions: {close: {title: Close, to: done}}
  done: {title: Done, outcome: done}
  dropped: {title: Dropped, outcome: refused}
`
