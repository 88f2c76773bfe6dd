# The city audits and administers both wards, its police give opinions, and its registry does steps for them.
# Its auditor has the id of an officer of ward A.
language: 1
district: city
answers: [xa-a, xa-b]
calendar: vietnam
units:
  inspectorate: {title: Thanh tra | Inspectorate, officers: {dung: [auditor]}}
  office: {title: Văn phòng | Office, officers: {quan: [administrator]}}
  police: {title: Công an | Police, head: son, officers: {son: [adviser], tam: [adviser]}}
  registry: {title: Văn phòng đất đai | Registry, head: sam, officers: {rang: [examiner], sam: [examiner]}}
roles: {adviser: [police]}
procedures: {opinion: {version: 1}, advice: {version: 1}}
