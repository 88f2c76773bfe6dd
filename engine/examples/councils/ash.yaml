language: 1
district: ash
province: county
calendar: office
units:
  records: {title: Records}
roles: {clerk: [records]}
procedures: {request: {}}
