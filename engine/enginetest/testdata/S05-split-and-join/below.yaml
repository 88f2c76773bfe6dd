language: 1
district: quan
province: tinh
calendar: vietnam
units:
  quan: {title: Uỷ ban nhân dân quận | District office, level: district, head: binh, officers: {binh: [decider]}}
roles:
  decider: [quan]
procedures:
  house: {version: 1}
