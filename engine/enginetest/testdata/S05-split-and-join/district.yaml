language: 1
district: mau
title: Sở Xây dựng | Department
province: tinh
calendar: vietnam
units:
  so: {title: Sở Xây dựng | Department, level: province, head: an, officers: {an: [decider]}}
roles:
  decider: [so]
procedures:
  house: {version: 1}
