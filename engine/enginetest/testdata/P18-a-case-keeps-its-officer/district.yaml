language: 1
district: mau
calendar: vietnam
units:
  desk: {title: Một cửa | One-stop desk, level: commune, head: dao, officers: {dao: [desk], em: [desk]}}
  land: {title: Phòng Địa chính | Land office, level: commune, head: an, officers: {an: [head, officer], binh: [officer], chi: [officer]}}
  build: {title: Phòng Xây dựng | Building office, level: commune, head: giang, officers: {giang: [officer], hoa: [officer]}}
roles:
  desk: [desk]
  head: [land]
  officer: [land, build]
leave:
  - {officer: binh, from: "2026-03-09", to: "2026-03-09", substitute: em}
  - {officer: binh, from: "2026-03-12", to: "2026-03-12", substitute: an}
procedures:
  file: {version: 1}
