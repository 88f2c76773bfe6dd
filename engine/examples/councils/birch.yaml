language: 1
district: birch
province: county
calendar: office
units:
  records: {title: Records}
roles: {clerk: [records]}
procedures: {request: {}}
