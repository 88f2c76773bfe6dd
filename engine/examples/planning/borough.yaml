language: 1
district: borough
revision: 1
title: Borough of Ambridge
calendar: england
units:
  validation: {title: Validation team}
  planning: {title: Development management}
  committee: {title: Committee services}
roles: {validator: [validation], planner: [planning], clerk: [committee]}
procedures:
  planning: {}
