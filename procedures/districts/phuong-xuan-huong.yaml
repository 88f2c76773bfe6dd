# A sample district: a ward of Da Lat. Names and people are invented.
language: 1
district: phuong-xuan-huong
title: Phường Xuân Hương | Xuan Huong ward
province: thanh-pho
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["07:30-11:30", "13:30-17:00"]}
closures:
  - {date: "2026-12-24", title: Mất điện toàn phường | Power cut, basis: [Thông báo 12/TB-UBND]}
units:
  ubnd: {title: Ủy ban nhân dân phường | People's Committee of the ward, level: commune, head: huong}
  lanh-dao:
    title: Lãnh đạo Ủy ban nhân dân | Leaders of the Committee
    parent: ubnd
    level: commune
    head: huong
    officers:
      huong: {name: Nguyễn Thị Hương, login: huong, roles: [signer, decider]}
      lam: {name: Trần Hoài Lâm, login: lam, roles: [signer]}
  van-phong:
    title: Văn phòng HĐND và UBND | Office of the People's Council and Committee
    parent: ubnd
    level: commune
    head: khoa
    officers:
      khoa: {name: Lê Đăng Khoa, login: khoa, roles: [head, clerk]}
      yen: {name: Phạm Thị Yến, login: yen, roles: [officer, clerk, administrator]}
  mot-cua:
    title: Trung tâm Phục vụ hành chính công | Public administration service centre
    parent: ubnd
    level: commune
    head: an
    officers:
      an: {name: Nguyễn Văn An, login: an, roles: [one_stop]}
      binh: {name: Trần Thanh Bình, login: binh, roles: [one_stop]}
  tu-phap:
    title: Tổ Tư pháp - Hộ tịch | Justice and civil status
    parent: van-phong
    level: commune
    head: chi
    officers:
      chi: {name: Lê Thị Chi, login: chi, roles: [officer]}
      dung: {name: Phạm Tiến Dũng, login: dung, roles: [officer]}
  kinh-te:
    title: "Phòng Kinh tế, Hạ tầng và Đô thị | Division of economy, infrastructure and town"
    parent: ubnd
    level: commune
    head: giang
    officers:
      giang: {name: Hoàng Thị Giang, login: giang, roles: [head]}
      hai: {name: Vũ Minh Hải, login: hai, roles: [officer]}
      khanh: {name: Đỗ Gia Khánh, login: khanh, roles: [officer]}
  van-hoa:
    title: Phòng Văn hóa - Xã hội | Division of culture and social affairs
    parent: ubnd
    level: commune
    head: mai
    officers:
      mai: {name: Bùi Thị Mai, login: mai, roles: [head, officer@van_hoa_xa_hoi, inspector]}
      nam: {name: Đặng Hoài Nam, login: nam, roles: [officer, inspector]}
  tiep-dan:
    title: Bộ phận tiếp công dân | Citizen reception
    parent: van-phong
    level: commune
    head: oanh
    officers:
      oanh: {name: Phan Thị Oanh, login: oanh, roles: [reception]}
  ha-tang:
    title: Ban quản lý hạ tầng | Infrastructure board
    parent: ubnd
    level: commune
    head: phuc
    officers:
      phuc: {name: Ngô Văn Phúc, login: phuc, roles: [infrastructure]}
  cong-an:
    title: Công an phường | Ward police
    level: commune
    division: cong-an
    head: quan
    officers:
      quan: {name: Nguyễn Anh Quân, login: quan, roles: [fire_police]}
      son: {name: Trần Ngọc Sơn, login: son, roles: [fire_police]}
  dat-dai:
    title: Chi nhánh Văn phòng đăng ký đất đai | Branch of the land registration office
    level: province
    division: dat-dai
    head: xuyen
    officers:
      xuyen: {name: Vũ Thị Xuyến, login: xuyen, roles: [head]}
      yen-vy: {name: Đỗ Yến Vy, login: yen-vy, roles: [officer]}
      anh-thu: {name: Bùi Anh Thư, login: anh-thu, roles: [officer]}
leave:
  - {officer: binh, from: "2026-12-01", to: "2026-12-05", substitute: an}
roles:
  administrator: [van-phong, "thanh-pho:kiem-soat-thu-tuc"]
  auditor: ["thanh-pho:thanh-tra-thanh-pho", "thanh-pho:uy-ban"]
  one_stop: [mot-cua]
  van_phong: [tu-phap]
  officer: [tu-phap]
  signer: [lanh-dao]
  decider: [lanh-dao]
  clerk: [van-phong]
  kinh_te: [kinh-te]
  inspector: [van-hoa]
  reception: [tiep-dan]
  chu_tri: [kinh-te, van-hoa, van-phong]
  phoi_hop: [van-hoa, kinh-te, tu-phap, van-phong]
  van_hoa_xa_hoi: [van-hoa]
  van_phong_dang_ky: [dat-dai]
  fire_police: [cong-an]
  infrastructure: [ha-tang]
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
