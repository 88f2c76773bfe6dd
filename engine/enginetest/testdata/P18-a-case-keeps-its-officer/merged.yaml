language: 1
district: mau
calendar: vietnam
units:
  desk: {title: Một cửa | One-stop desk, level: commune, head: dao, officers: {dao: [desk], em: [desk]}}
  economy: {title: Phòng Kinh tế | Economy office, level: commune, head: an, officers: {an: [head, officer], binh: [officer], hoa: [officer]}, succeeds: [land, build]}
roles:
  desk: [desk]
  head: [economy]
  officer: [economy]
leave:
  - {officer: binh, from: "2026-03-09", to: "2026-03-09", substitute: em}
  - {officer: binh, from: "2026-03-12", to: "2026-03-12", substitute: an}
procedures:
  file: {version: 1}
