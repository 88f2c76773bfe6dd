# A sample district: a ward in the centre of Ha Noi, with a division for each sector. Names and people are invented.
language: 1
district: phuong-hoan-kiem
title: Phường Hoàn Kiếm | Hoan Kiem ward
province: thanh-pho
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
closures:
  - {date: "2026-10-10", title: Kỷ niệm Ngày Giải phóng Thủ đô | Liberation Day of the capital, basis: [Thông báo 45/TB-UBND]}
units:
  ubnd: {title: Ủy ban nhân dân phường | People's Committee of the ward, level: commune, head: anh}
  lanh-dao:
    title: Lãnh đạo Ủy ban nhân dân | Leaders of the Committee
    parent: ubnd
    level: commune
    head: anh
    officers:
      anh: {name: Nguyễn Đức Anh, login: anh, roles: [signer, decider]}
      bach: {name: Trần Xuân Bách, login: bach, roles: [signer]}
      cuong: {name: Lê Mạnh Cường, login: cuong, roles: [signer]}
  trung-tam:
    title: Trung tâm Phục vụ hành chính công | Public administration service centre
    phone: 0900 000 100 # the public look-up page shows the phone number and the address
    address: 12 phố Chợ
    parent: ubnd
    level: commune
    head: diep
    officers:
      diep: {name: Trần Thị Diệp, login: diep, roles: [one_stop]}
      em: {name: Phạm Thị Em, login: em, roles: [one_stop]}
      gam: {name: Hoàng Thị Gấm, login: gam, roles: [one_stop]}
  van-phong:
    title: Văn phòng HĐND và UBND | Office of the People's Council and Committee
    parent: ubnd
    level: commune
    head: hanh
    officers:
      hanh: {name: Vũ Thị Hạnh, login: hanh, roles: [head, clerk]}
      ich: {name: Đỗ Văn Ích, login: ich, roles: [officer, clerk, administrator]}
  van-thu:
    title: Tổ Văn thư | Registry
    parent: van-phong
    level: commune
    head: kim
    officers:
      kim: {name: Bùi Thị Kim, login: kim, roles: [clerk]}
      lan: {name: Đặng Thị Lan, login: lan, roles: [clerk]}
  ho-tich:
    title: Tổ Hộ tịch | Civil status
    parent: van-phong
    level: commune
    head: minh
    officers:
      minh: {name: Phan Quang Minh, login: minh, roles: [officer]}
      nga: {name: Ngô Thị Nga, login: nga, roles: [officer]}
      oi: {name: Dương Văn Ơi, login: oi, roles: [officer]}
  kinh-te-ha-tang: {title: "Phòng Kinh tế, Hạ tầng và Đô thị | Division of economy, infrastructure and town", parent: ubnd, level: commune}
  kinh-te:
    title: Tổ Kinh tế | Economy team
    parent: kinh-te-ha-tang
    level: commune
    head: phong
    officers:
      phong: {name: Nguyễn Hải Phong, login: phong, roles: [head]}
      quynh: {name: Lê Thị Quỳnh, login: quynh, roles: [officer]}
      ron: {name: Trịnh Văn Rôn, login: ron, roles: [officer]}
  do-thi:
    title: Tổ Hạ tầng và Đô thị | Infrastructure and town team
    parent: kinh-te-ha-tang
    level: commune
    head: sang
    officers:
      sang: {name: Trần Văn Sang, login: sang, roles: [head, infrastructure]}
      thuy: {name: Nguyễn Thu Thủy, login: thuy, roles: [officer, infrastructure]}
      uy: {name: Hồ Quốc Uy, login: uy, roles: [officer]}
  van-hoa:
    title: Phòng Văn hóa - Xã hội | Division of culture and social affairs
    parent: ubnd
    level: commune
    head: vy
    officers:
      vy: {name: Lý Thảo Vy, login: vy, roles: [head, officer@van_hoa_xa_hoi]}
      xuan: {name: Nguyễn Thị Xuân, login: xuan, roles: [officer]}
  thanh-tra:
    title: Tổ xác minh | Verification team
    parent: van-phong
    level: commune
    head: yen-nhi
    officers:
      yen-nhi: {name: Phạm Yến Nhi, login: yen-nhi, roles: [inspector]}
      dat: {name: Vũ Tiến Đạt, login: dat, roles: [inspector]}
  tiep-dan:
    title: Bộ phận tiếp công dân | Citizen reception
    parent: van-phong
    level: commune
    head: hoa
    officers:
      hoa: {name: Trần Thị Hoa, login: hoa, roles: [reception]}
      kien: {name: Lê Trung Kiên, login: kien, roles: [reception]}
  canh-sat-pccc:
    title: Đội Cảnh sát phòng cháy chữa cháy | Fire police
    level: province
    division: cong-an
    head: phuoc
    officers:
      phuoc: {name: Bùi Hữu Phước, login: phuoc, roles: [fire_police]}
      que: {name: Phan Thị Quế, login: que, roles: [fire_police]}
  dat-dai:
    title: Chi nhánh Văn phòng đăng ký đất đai | Branch of the land registration office
    level: province
    division: dat-dai
    head: thinh
    officers:
      thinh: {name: Trần Quốc Thịnh, login: thinh, roles: [head]}
      uyen-chi: {name: Nguyễn Uyên Chi, login: uyen-chi, roles: [officer]}
      van: {name: Lê Thị Vân, login: van, roles: [officer]}
leave:
  - {officer: bach, from: "2026-11-30", to: "2026-12-11", substitute: cuong}
roles:
  administrator: [van-phong, "thanh-pho:kiem-soat-thu-tuc"]
  auditor: ["thanh-pho:thanh-tra-thanh-pho", "thanh-pho:uy-ban"]
  one_stop: [trung-tam]
  van_phong: [ho-tich]
  officer: [ho-tich]
  signer: [lanh-dao]
  decider: [lanh-dao]
  clerk: [van-thu]
  kinh_te: [kinh-te]
  inspector: [thanh-tra]
  reception: [tiep-dan]
  chu_tri: [kinh-te, do-thi, van-hoa, van-phong]
  phoi_hop: [van-hoa, do-thi, kinh-te, van-phong]
  van_hoa_xa_hoi: [van-hoa]
  van_phong_dang_ky: [dat-dai]
  fire_police: [canh-sat-pccc]
  infrastructure: [do-thi]
procedures:
  alcohol-retail-licence: {}
  assigned-task: {roles: {clerk: [van-phong]}}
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
  first-land-certificate: {roles: {kinh_te: [do-thi]}}
  funeral-support: {}
  house-construction-permit: {roles: {kinh_te: [do-thi]}}
  household-business: {}
  household-business-closing: {}
  land-transfer: {}
  land-use-change: {roles: {kinh_te: [do-thi]}}
  marital-status-certificate: {}
  marriage-foreign-element: {}
  marriage-registration: {}
  martyr-worship-allowance: {}
  record-answer: {}
  register-copy: {}
  social-allowance: {}
  task-opinion: {}
