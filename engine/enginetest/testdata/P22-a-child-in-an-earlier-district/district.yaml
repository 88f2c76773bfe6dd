language: 1
district: cong-an
answers: [phuong-mau]
calendar: vietnam
units:
  doi-ho-khau: {title: Đội hộ khẩu | Household registration squad, level: commune, head: dung, officers: {dung: [officer]}}
roles: {officer: doi-ho-khau}
procedures: {opinion: {version: 1}}
