language: 1
district: borough
calendar: england
units:
  desk: {title: Front desk, head: alice, officers: {alice: [clerk]}}
  highways: {title: Highways, head: bob, officers: {bob: [inspector]}}
roles: {clerk: [desk], inspector: [highways]}
procedures:
  permit: {version: 1}
