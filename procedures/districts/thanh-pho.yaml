# A sample district without cases: the city's own offices, which publish procedures for all the sample wards and audit them.
# These offices have a separate file, so that no ward appoints its own inspector. Names and people are invented.
language: 1
district: thanh-pho
title: Các cơ quan thành phố | City offices
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
units:
  kiem-soat-thu-tuc:
    title: Phòng Kiểm soát thủ tục hành chính thành phố | City office for administrative procedures
    level: province
    head: linh
    officers: {linh: {name: Trần Khánh Linh, login: linh, roles: [administrator]}}
  thanh-tra-thanh-pho:
    title: Thanh tra thành phố | City inspectorate
    level: province
    head: khue
    officers: {khue: {name: Lý Minh Khuê, login: khue, roles: [auditor]}}
  uy-ban:
    title: Lãnh đạo Ủy ban nhân dân thành phố | Leaders of the city's People's Committee
    level: province
    head: thu-van
    officers: {thu-van: {name: Trịnh Thu Vân, login: thu-van, roles: [auditor]}}
roles:
  administrator: [kiem-soat-thu-tuc]
  auditor: [thanh-tra-thanh-pho, uy-ban]
procedures: {}
