language: 1
district: mau
calendar: weekdays
units:
  a: {title: Đơn vị a | Unit a, level: commune, head: a, officers: {a: [a], a-2: [a]}}
  b: {title: Đơn vị b | Unit b, level: commune, head: b, officers: {b: [b], b-2: [b]}}
roles:
  a: [a]
  b: [b]
procedures:
  visits: {version: 1}
