# The provincial land office of the demos. It runs no procedure, and only does steps of a ward's cases.
language: 1
district: van-phong-dat-dai
title: Văn phòng đất đai tỉnh | Provincial land office
province: thanh-pho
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
  officer: [dang-ky]
  head: [giam-doc]
