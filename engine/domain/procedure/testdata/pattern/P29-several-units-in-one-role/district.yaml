language: 1
district: mau
calendar: vietnam
units:
  van-phong: {title: Văn phòng | Office, level: commune, head: lan, officers: {lan: [office]}}
  phong-a: {title: Phòng A | Department A, level: commune, head: an, officers: {an: [assignee]}}
  phong-b: {title: Phòng B | Department B, level: commune, head: binh, officers: {binh: [assignee]}}
roles:
  office: [van-phong]
  assignee: [phong-a, phong-b]
procedures:
  several-units: {version: 1}
