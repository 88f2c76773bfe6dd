language: 1
district: cong-an
answers: [phuong-mau]
calendar: vietnam
units:
  to-cu-tru: {title: Tổ cư trú | Residence team, level: commune, head: dung, officers: {dung: [officer]}, succeeds: doi-ho-khau}
roles: {officer: to-cu-tru}
procedures: {opinion: {version: 1}}
