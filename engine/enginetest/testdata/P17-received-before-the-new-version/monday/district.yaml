language: 1
district: mau
calendar: vietnam
units:
  desk: {title: Một cửa | One-stop desk, level: commune, head: dao, officers: {dao: [desk], binh: [desk]}}
roles: {desk: [desk]}
procedures:
  copy: {version: 2}
