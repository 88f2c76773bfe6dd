language: 1
district: borough
title: Borough of Ambridge
calendar: england
units:
  validation: {title: Validation team, officers: {alice@ambridge.example: {name: Alice Archer, roles: [validator]}}}
  planning: {title: Development management, officers: {bob@ambridge.example: {name: Bob Barford, roles: [planner]}}}
  committee: {title: Committee services, officers: {cara@ambridge.example: {name: Cara Carter, roles: [clerk]}}}
roles: {validator: [validation], planner: [planning], clerk: [committee]}
procedures: {planning: {version: 1}}
