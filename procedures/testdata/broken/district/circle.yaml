# A unit above itself.
language: 1
district: xa-mau
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["07:30-11:30", "13:30-17:00"]}
closures:
  - {date: "2026-12-24", title: Mất điện | Power cut, basis: [Thông báo 12]}
units:
  ubnd: {title: Uỷ ban nhân dân | People's Committee, parent: mot-cua, head: lan, officers: {lan: signer}}
  mot-cua: {title: Một cửa | One-stop desk, parent: ubnd, head: an, officers: {an: [one_stop], binh: [one_stop, clerk]}}
leave:
  - {officer: binh, from: "2026-12-01", to: "2026-12-05", substitute: an}
roles:
  one_stop: mot-cua
  clerk: [mot-cua]
procedures:
  certified-copy:
    version: 5
    roles: {signer: [ubnd]}
