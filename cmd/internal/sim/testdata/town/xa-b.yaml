# A small ward that may be merged into ward A. One of its officers has the id of an officer there.
language: 1
district: xa-b
province: tinh
calendar: vietnam
units:
  all: {title: Ủy ban | Committee, head: phuc, officers: {cuong: {name: Cường, login: cuong, roles: [desk, examiner, signer]}, phuc: [desk, examiner, signer]}}
roles: {desk: [all], examiner: [all], signer: [all], auditor: ["city:inspectorate"], administrator: ["city:office"]}
procedures: {permit: {version: 1}}
