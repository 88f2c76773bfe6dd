# A small office of the simulation that writes letters. There is one for each habit of offices that
# the indicators look for, named after it.
language: 1
district: phuong-thu
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
units:
  ubnd: {title: Ủy ban nhân dân | People's Committee, level: commune, head: an}
  lanh-dao: {title: Lãnh đạo | Leaders, parent: ubnd, level: commune, head: an, officers: {an: [signer]}}
  van-phong: {title: Văn phòng | Office, parent: ubnd, level: commune, head: binh, officers: {binh: [writer]}}
roles:
  writer: [van-phong]
  signer: [lanh-dao]
procedures:
  loose-letter: {version: 1}
