language: 1
district: county
revision: 1
calendar: england
units:
  hall: {title: County hall, level: province}
wards:
  units:
    desk: {title: Front desk}
  roles: {clerk: desk}
  procedures: {permit: {}}
