# The simulated city. Its units and procedures allow every kind of misconduct that the indicators look for.
# Names and people are invented.
language: 1
district: thanh-pho-mo-phong
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
units:
  ubnd: {title: Ủy ban nhân dân | People's Committee, level: commune, head: an}
  lanh-dao: {title: Lãnh đạo | Leaders, parent: ubnd, level: commune, head: an, officers: {an: [signer], binh: [signer]}}
  mot-cua: {title: Bộ phận Một cửa | One-stop desk, parent: ubnd, level: commune, head: chi, officers: {chi: [one_stop], dung: [one_stop], en: [one_stop]}}
  xay-dung: {title: Tổ Xây dựng | Construction team, parent: ubnd, division: do-thi, level: commune, head: giang, officers: {giang: [handler], hai: [handler], khoi: [handler]}}
  ha-tang: {title: Tổ Hạ tầng | Infrastructure team, parent: ubnd, division: do-thi, level: commune, head: lan, officers: {lan: [handler], minh: [handler]}}
  dat-dai: {title: Tổ Đất đai | Land team, parent: ubnd, division: tai-nguyen, level: commune, head: nga, officers: {nga: [handler], oanh: [handler]}}
  moi-truong: {title: Tổ Môi trường | Environment team, parent: ubnd, division: tai-nguyen, level: commune, head: phuc, officers: {phuc: [handler], quyen: [handler]}}
  tham-dinh: {title: Phòng Thẩm định | Review division, parent: ubnd, level: commune, head: son, officers: {son: [reviewer], tam: [reviewer]}}
  so-xay-dung: {title: Sở Xây dựng | Department of Construction, level: province, division: so-xay-dung, head: uyen, officers: {uyen: [department], vinh: [department]}}
  dien-luc: {title: Điện lực | Power company, level: commune, division: dien-luc, head: xuan, officers: {xuan: [adviser], yen: [adviser]}}
  cap-nuoc: {title: Cấp nước | Water company, level: commune, division: cap-nuoc, head: bach, officers: {bach: [adviser], cuc: [adviser]}}
leave:
  - {officer: hai, from: "2026-12-07", to: "2026-12-18", substitute: khoi}
  - {officer: tam, from: "2026-12-14", to: "2026-12-18", substitute: son}
roles:
  one_stop: [mot-cua]
  handler: [xay-dung, ha-tang, dat-dai, moi-truong]
  department: [so-xay-dung]
  reviewer: [tham-dinh]
  signer: [lanh-dao]
  adviser: [dien-luc, cap-nuoc]
procedures:
  loose-permit: {version: 1}
  loose-advice: {version: 1}
