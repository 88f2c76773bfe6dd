language: 1
district: province
calendar: plain
units:
  office: {title: Văn phòng | Office, level: province, officers: {van-province: [administrator]}}
roles: {administrator: office}
wards:
  units:
    centre-1: {title: Trung tâm | Centre, level: commune}
  roles: {desk: centre-1, administrator: centre-1}
