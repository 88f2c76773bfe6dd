# The provincial land office of the demos. It runs no procedure, and only does steps of a ward's cases.
language: 1
district: van-phong-dat-dai
title: Văn phòng đất đai tỉnh | Provincial land office
answers: [phuong-xuan-huong]
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["07:30-11:30", "13:30-17:00"]}
units:
  giam-doc:
    title: Ban Giám đốc | Directors
    level: province
    head: khoi
    officers: {khoi: {name: Đinh Văn Khôi, roles: [head]}}
  dang-ky:
    title: Phòng Đăng ký | Registration
    parent: giam-doc
    level: province
    head: tuyet
    officers: {tuyet: {name: Mạc Thị Tuyết, roles: [officer]}}
roles:
  administrator: ["thanh-pho:kiem-soat-thu-tuc"]
  auditor: ["thanh-pho:thanh-tra-thanh-pho", "thanh-pho:uy-ban"]
  officer: [dang-ky]
  head: [giam-doc]
procedures: {}
