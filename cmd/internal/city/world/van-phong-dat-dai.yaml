# The provincial land office in the demos. It has no procedures of its own, and only does steps in a ward's cases.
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
