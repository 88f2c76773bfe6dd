language: 1
district: mau
calendar: vietnam
units:
  desk: {title: Bộ phận Một cửa | One-stop desk, level: commune, head: an, officers: {an: [one_stop], binh: [one_stop]}}
  justice: {title: Tổ Hộ tịch | Civil status, level: commune, head: chi, officers: {chi: [officer], dung: [officer]}}
  culture: {title: Phòng Văn hóa - Xã hội | Social affairs, level: commune, head: giang, officers: {giang: [officer]}}
  leaders: {title: Lãnh đạo | Leaders, level: commune, head: huong, officers: {huong: [signer]}}
  registry: {title: Văn thư | Registry, level: commune, head: khoa, officers: {khoa: [clerk]}}
roles:
  one_stop: [desk]
  van_phong: [justice]
  van_hoa_xa_hoi: [culture]
  signer: [leaders]
  clerk: [registry]
procedures:
  death-bundle: {}
  death-registration: {}
  funeral-support: {}
  record-answer: {}
