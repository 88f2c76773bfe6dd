# A small ward that may be merged into ward A. One of its officers has the id of an officer there.
# Its desk acts for all other offices: the waterworks are unbound, the brigade's district does not exist, and nobody in the
# police can do the registry's step.
language: 1
district: xa-b
province: tinh
calendar: vietnam
units:
  all: {title: Ủy ban | Committee, head: phuc, officers: {cuong: {name: Cường, login: cuong, roles: [desk, examiner, signer]}, phuc: [desk, examiner, signer]}}
roles:
  desk: [all]
  examiner: [all]
  signer: [all]
  brigade: ["far:brigade"]
  registry: ["city:police"]
  auditor: ["city:inspectorate"]
  administrator: ["city:office"]
procedures: {permit: {version: 1}, certificate: {version: 1}}
