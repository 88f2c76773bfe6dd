language: 1
district: mau
calendar: vietnam
units:
  soan: {title: Tổ soạn thảo | Drafting group, level: commune, head: an, officers: {an: [drafter], dung: [drafter]}}
  ky: {title: Lãnh đạo | Leaders, level: commune, head: cuong, officers: {an: [signer], binh: [signer], cuong: [signer]}}
leave:
  - {officer: binh, from: "2026-03-04", to: "2026-03-06", substitute: an}
roles:
  drafter: [soan]
  signer: [ky]
procedures:
  four-eyes: {version: 1}
