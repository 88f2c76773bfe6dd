language: 1
procedure: residence
version: 1
title: Đăng ký thường trú | Residence registration
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  police: Công an | Police
data:
  personal_number: {type: string, personal: true, title: Số định danh | Personal number}
open: {title: Nhận hồ sơ | Receive, by: parent, needs: [personal_number], to: register}
states:
  register:
    owner: police
    duty: Đăng ký thường trú | Register the residence
    within: 1 working day
    transitions:
      register: {title: Đăng ký | Register, issues: result, to: registered}
  registered: {title: Đã đăng ký | Registered, outcome: done}
