# The ward in which most things happen. Em is away, and the auditor Khoa stands in for her. My's unit has no role in any procedure.
language: 1
district: xa-a
province: tinh
calendar: vietnam
units:
  board: {title: Lãnh đạo | Board, head: chi, officers: {chi: [signer, adviser, waterworks], cuong: [signer, adviser, waterworks]}}
  desk: {title: Một cửa | Desk, parent: board, head: an, officers: {an: [desk], binh: [desk]}}
  guard: {title: Bảo vệ | Guard, officers: {my: [desk]}}
  inspection: {title: Xác minh | Inspection, head: uyen, officers: {uyen: [inspector], vinh: [inspector]}}
  land:
    title: Địa chính | Land
    parent: board
    head: cuong
    officers: {cuong: {name: Cường, login: cuong, email: cuong@xa-a.example, roles: [examiner]}, dung: [examiner], em: [examiner]}
  office: {title: Văn phòng | Office, officers: {ich: [administrator], khoa: [auditor], oanh: [administrator]}}
  reception: {title: Tiếp công dân | Reception, head: hoa, officers: {hoa: [reception], lan: [reception]}}
  works: {title: Xây dựng | Works, parent: board, officers: {giang: [examiner]}}
leave: [{officer: em, from: "2026-11-17", to: "2026-12-31", substitute: khoa}]
roles:
  desk: [desk]
  examiner: [land, works]
  signer: [board]
  adviser: [board]
  reception: [reception]
  inspector: [inspection]
  police: ["city:police"]
  brigade: ["city:police"]
  waterworks: [board]
  registry: ["city:registry"]
  auditor: ["city:inspectorate"]
  administrator: ["city:office"]
procedures:
  permit: {version: 1}
  survey: {version: 1}
  copy: {version: 1}
  consent: {version: 1}
  opinion: {version: 1}
  project: {version: 1}
  advice: {version: 1}
  appraisal: {version: 1}
  certificate: {version: 1}
  complaint: {version: 1}
