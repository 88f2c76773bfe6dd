# It has every type of field, and every key that a schema shows.
language: 1
procedure: market-stall
version: 1
title: Market stall
legal: {basis: [Market bylaw]}
roles: {one_stop: Desk}
documents:
  plan: {title: Plan of the stall, help: Seen from above., accept: [pdf, png], max_size: 2 MB}
  prices: {title: Price list, accept: [xlsx]}
data:
  trader: {type: string, personal: true, title: Trader, min: 3, max: 8}
  plate: {type: string, title: Number plate, pattern: '\d{2}[A-Z]|none', help: 'Like 29A, or none.'}
  slogan: {type: string, title: Slogan, pattern: '\S.{1,4}', help: Very short.}
  tables: {type: integer, title: Tables, min: 1, max: 20}
  area: {type: decimal, title: Area, min: 0.5, max: 20}
  deposit: {type: money, title: Deposit, min: 2}
  cooks: {type: boolean, title: Food is cooked}
  goods: {type: enum, title: Goods, values: {fruit: Fruit, cloth: Cloth}}
  opens_on: {type: date, title: First day}
  built_at: {type: instant, title: Put up at}
  citizen: {type: personal_number, personal: true, title: Personal number}
  home: {type: district, title: Home ward}
  online: {type: boolean, title: Filed online}
  inspect: {type: boolean, title: Needs an inspection, by: office}
  fee_paid: {type: money, title: Fee paid}
open:
  title: Apply
  by: [applicant, one_stop]
  needs: [trader, tables, cooks, goods, plan, "plate?", "slogan?", "area?", "deposit?", "opens_on?", "built_at?", "citizen?", "home?", "prices?", "online?", "inspect?", "fee_paid?"]
  to: check
states:
  check:
    owner: one_stop
    duty: Check it
    within: 2 working days
    transitions:
      grant: {title: Grant, issues: result, to: granted}
  granted: {title: Granted, outcome: done}
