# A simulated ward that is disrupted while people work: two offices merge, a role is vacant, half the staff are ill, or two
# wards merge. The simulation makes a copy of this ward for each disruption. Names and people are invented.
language: 1
district: phuong-bien-dong
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
units:
  ubnd: {title: Ủy ban nhân dân | People's Committee, level: commune, head: an}
  lanh-dao: {title: Lãnh đạo | Leaders, parent: ubnd, level: commune, head: an, officers: {an: [signer], binh: [signer]}}
  van-phong: {title: Văn phòng | Office, parent: ubnd, level: commune, head: chi, officers: {chi: [writer], dung: [writer], en: [writer]}}
  tu-phap: {title: Tổ Tư pháp | Justice team, parent: ubnd, level: commune, head: giang, officers: {giang: [writer], hai: [writer], khoi: [writer]}}
roles:
  writer: [van-phong, tu-phap]
  signer: [lanh-dao]
procedures:
  loose-letter: {version: 1}
