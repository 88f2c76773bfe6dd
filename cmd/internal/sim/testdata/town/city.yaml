# The city audits and administers both wards, and its police give opinions. Its auditor has the id of an officer of ward A.
language: 1
district: city
calendar: vietnam
units:
  inspectorate: {title: Thanh tra | Inspectorate, officers: {dung: [auditor]}}
  office: {title: Văn phòng | Office, officers: {quan: [administrator]}}
  police: {title: Công an | Police, head: son, officers: {son: [adviser], tam: [adviser]}}
roles: {adviser: [police]}
procedures: {opinion: {version: 1}, advice: {version: 1}}
