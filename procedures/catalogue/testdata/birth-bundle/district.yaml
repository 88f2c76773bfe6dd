language: 1
district: mau
calendar: vietnam
units:
  desk: {title: Bộ phận Một cửa | One-stop desk, level: commune, head: an, officers: {an: [one_stop], binh: [one_stop]}}
  justice: {title: Tổ Hộ tịch | Civil status, level: commune, head: chi, officers: {chi: [officer], dung: [officer]}}
  leaders: {title: Lãnh đạo | Leaders, level: commune, head: huong, officers: {huong: [signer]}}
  registry: {title: Văn thư | Registry, level: commune, head: khoa, officers: {khoa: [clerk]}}
roles:
  one_stop: [desk]
  van_phong: [justice]
  signer: [leaders]
  clerk: [registry]
procedures:
  birth-bundle: {}
  birth-registration: {}
  record-answer: {}
