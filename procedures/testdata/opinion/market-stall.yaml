language: 1
procedure: market-stall
version: 2
code: "1.000001"
title: Cấp phép quầy hàng | Permit for a market stall
sector: Thương mại | Trade
legal: {basis: [Quy chế chợ], source: Bản lưu, from: "2026-01-01", to: "2026-12-31", unverified: [thời hạn]}
confidential: true
roles:
  desk: Một cửa | Desk
  fire: Cảnh sát phòng cháy | Fire police
  head@roads: Trưởng phòng Giao thông | Head of the roads division
documents:
  application: Đơn | Application
data:
  trader: {type: string, personal: true, title: Người bán | Trader}
  goods: {type: enum, values: {food: Thực phẩm | Food, fuel: Chất đốt | Fuel}, search: true, title: Mặt hàng | Goods}
open: {title: Nộp | File, by: desk, needs: [application, trader, goods], to: consult}
states:
  consult:
    national_status: 4
    owner: desk
    duty: Chờ ý kiến | Await the opinions
    waits_for: child
    within: 2 months
    opens:
      fire: {at: fire, within: 12 days, silence: agrees, when: data.goods == 'fuel', with: {question: application, about: trader, goods: goods}}
      main_road: {at: head@roads, within: 1 month}
    transitions:
      answered: {title: Đủ ý kiến | Answered, after: all children, choose: [{when: children.fire.state == 'objected', to: refused}, {to: granted}]}
  granted: {title: Đã cấp | Granted, outcome: done, national_status: 10}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
