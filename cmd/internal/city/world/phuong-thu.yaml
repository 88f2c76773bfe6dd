# A small simulated office that writes letters. Some indicators look for patterns in the work of a whole office.
# The simulation makes a copy of this district for each pattern, and names the copy after the pattern.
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
