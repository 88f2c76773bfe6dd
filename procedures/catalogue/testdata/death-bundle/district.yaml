language: 1
district: mau
calendar: vietnam
units:
  desk: {title: Bộ phận Một cửa | One-stop desk, level: commune, head: an, officers: {an: [one_stop], binh: [one_stop]}}
  justice: {title: Tổ Hộ tịch | Civil status, level: commune, head: chi, officers: {chi: [civil_status, verifier], dung: [civil_status, verifier]}}
  culture: {title: Phòng Văn hóa - Xã hội | Social affairs, level: commune, head: giang, officers: {giang: [social]}}
  leaders: {title: Lãnh đạo | Leaders, level: commune, head: huong, officers: {huong: [signer]}}
  registry: {title: Văn thư | Registry, level: commune, head: khoa, officers: {khoa: [clerk]}}
  police: {title: Công an xã | Commune police, level: commune, division: police, head: quan, officers: {quan: [police_head], son: [police]}}
  insurance: {title: Bảo hiểm xã hội | Social insurance, level: province, division: insurance, head: uyen, officers: {uyen: [insurer], vinh: [insurer]}}
roles:
  one_stop: [desk]
  civil_status: [justice]
  elsewhere: [justice]
  verifier: [justice]
  social: [culture]
  signer: [leaders]
  clerk: [registry]
  police: [police]
  police_head: [police]
  insurer: [insurance]
procedures:
  death-bundle: {version: 2}
  death-registration: {version: 3}
  verification-request: {version: 1}
  residence-removal: {version: 2}
  funeral-support: {version: 2}
  survivor-benefit: {version: 2}
