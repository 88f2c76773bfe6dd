language: 1
district: mau
calendar: vietnam
units:
  office: {title: Phòng Kinh tế | Economy office, head: son, officers: {an: [office], son: [office]}}
  north: {title: Đội phòng cháy Bắc | North fire team, head: binh, officers: {binh: [expert, fire], bao: [expert, fire]}}
  south: {title: Đội phòng cháy Nam | South fire team, head: dung, officers: {dung: [expert, fire]}}
  roads: {title: Giao thông | Roads, head: chi, officers: {chi: [expert, roads], cuc: [expert, roads]}}
roles:
  office: [office]
  fire: [north, south]
  roads: [roads]
  expert: [north, south, roads]
procedures:
  permit: {version: 1}
  view: {version: 1}
