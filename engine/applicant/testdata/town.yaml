language: 1
district: town
title: Ambridge
province: shire
calendar: england
units:
  desk:
    title: Front desk
    phone: 01632 960 100
    head: alice
    officers: {alice: [clerk], tom: {name: SECRET Tom, roles: [clerk]}}
roles: {clerk: [desk], surveyor: ["county:hq"], police: ["county:hq"]}
procedures:
  licence: {version: 1}
  copy: {version: 1}
  chore: {version: 1}
  report: {version: 1}
