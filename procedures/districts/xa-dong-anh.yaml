# A sample district: a large rural commune near Ha Noi, where some officers have several roles. Names and people are invented.
language: 1
district: xa-dong-anh
title: Xã Đông Anh | Dong Anh commune
province: thanh-pho
calendar: vietnam
sessions:
  - {days: mon-thu, hours: ["07:30-11:30", "13:00-17:00"]}
  - {days: fri, hours: ["07:30-11:30", "13:00-16:30"]}
closures:
  - {date: "2026-12-21", title: Chuyển trụ sở | Moving to a new building, basis: [Thông báo 7/TB-UBND]}
  - {date: "2026-12-22", title: Chuyển trụ sở | Moving to a new building, basis: [Thông báo 7/TB-UBND]}
units:
  ubnd: {title: Ủy ban nhân dân xã | People's Committee of the commune, level: commune, head: bao}
  lanh-dao:
    title: Lãnh đạo Ủy ban nhân dân | Leaders of the Committee
    parent: ubnd
    level: commune
    head: bao
    officers:
      bao: {name: Nguyễn Quốc Bảo, login: bao, roles: [signer, decider]}
      cam: {name: Trần Thị Cẩm, login: cam, roles: [signer]}
  van-phong:
    title: Văn phòng HĐND và UBND | Office of the People's Council and Committee
    parent: ubnd
    level: commune
    head: duc
    officers:
      duc: {name: Lê Minh Đức, login: duc, roles: [head, clerk, reception]}
      hien: {name: Phạm Thị Hiền, login: hien, roles: [officer, clerk, reception, administrator]}
  mot-cua:
    title: Trung tâm Phục vụ hành chính công | Public administration service centre
    parent: van-phong
    level: commune
    head: kieu
    officers:
      kieu: {name: Hoàng Thúy Kiều, login: kieu, roles: [one_stop]}
      lien: {name: Vũ Thị Liên, login: lien, roles: [one_stop]}
  tu-phap:
    title: Công chức Tư pháp - Hộ tịch | Justice and civil-status officers
    parent: van-phong
    level: commune
    head: nhung
    officers:
      nhung: {name: Đỗ Hồng Nhung, login: nhung, roles: [officer, inspector]}
      phat: {name: Bùi Tấn Phát, login: phat, roles: [officer, inspector]}
  chuyen-mon:
    title: Phòng Kinh tế | Division of the economy
    parent: ubnd
    level: commune
    head: quy
    officers:
      quy: {name: Đặng Văn Quý, login: quy, roles: [head, infrastructure]}
      sy: {name: Phan Văn Sỹ, login: sy, roles: [officer, infrastructure]}
      thu: {name: Ngô Thị Thu, login: thu, roles: [officer]}
  xa-hoi:
    title: Phòng Văn hóa - Xã hội | Division of culture and social affairs
    parent: ubnd
    level: commune
    head: vui
    officers:
      vui: {name: Nguyễn Thị Vui, login: vui, roles: [head, officer@van_hoa_xa_hoi]}
      xuyen: {name: Trần Văn Xuyên, login: xuyen, roles: [officer]}
  cong-an:
    title: Công an xã | Commune police
    level: commune
    division: cong-an
    head: y-lan
    officers:
      y-lan: {name: Lê Thị Ỷ Lan, login: y-lan, roles: [fire_police]}
      dong: {name: Phạm Văn Đông, login: dong, roles: [fire_police]}
  dat-dai:
    title: Chi nhánh Văn phòng đăng ký đất đai | Branch of the land registration office
    level: province
    division: dat-dai
    head: son-ca
    officers:
      son-ca: {name: Bùi Sơn Ca, login: son-ca, roles: [head]}
      tram: {name: Đặng Thị Trâm, login: tram, roles: [officer]}
      ut: {name: Phan Văn Út, login: ut, roles: [officer]}
leave:
  - {officer: phat, from: "2026-12-07", to: "2026-12-09", substitute: nhung}
roles:
  administrator: [van-phong, "thanh-pho:kiem-soat-thu-tuc"]
  auditor: ["thanh-pho:thanh-tra-thanh-pho", "thanh-pho:uy-ban"]
  one_stop: [mot-cua]
  van_phong: [tu-phap]
  officer: [tu-phap]
  signer: [lanh-dao]
  decider: [lanh-dao]
  clerk: [van-phong]
  kinh_te: [chuyen-mon]
  inspector: [tu-phap]
  reception: [van-phong]
  chu_tri: [chuyen-mon, xa-hoi, van-phong]
  phoi_hop: [xa-hoi, chuyen-mon, van-phong]
  van_hoa_xa_hoi: [xa-hoi]
  van_phong_dang_ky: [dat-dai]
  fire_police: [cong-an]
  infrastructure: [chuyen-mon]
procedures:
  alcohol-retail-licence: {}
  assigned-task: {}
  birth-bundle: {}
  birth-registration: {}
  certified-copy: {}
  certified-signature: {}
  civil-status-correction: {}
  civil-status-extract: {}
  death-bundle: {}
  death-registration: {}
  denunciation: {}
  disability-level: {}
  first-complaint: {}
  first-land-certificate: {}
  funeral-support: {}
  house-construction-permit: {}
  household-business: {}
  household-business-closing: {}
  land-transfer: {}
  land-use-change: {}
  marital-status-certificate: {}
  marriage-foreign-element: {}
  marriage-registration: {}
  martyr-worship-allowance: {}
  record-answer: {}
  register-copy: {}
  social-allowance: {}
  task-opinion: {}
