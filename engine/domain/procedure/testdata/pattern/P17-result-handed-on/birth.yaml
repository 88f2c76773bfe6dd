language: 1
procedure: birth
version: 1
title: Đăng ký khai sinh | Birth registration
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  registrar: Hộ tịch | Registrar
data:
  personal_number: {type: string, personal: true, title: Số định danh | Personal number}
open: {title: Nhận hồ sơ | Receive, by: parent, to: register}
states:
  register:
    owner: registrar
    duty: Đăng ký và cấp số định danh | Register and give the number
    within: 1 working day
    transitions:
      register: {title: Đăng ký | Register, needs: [personal_number], issues: result, to: registered}
  registered: {title: Đã đăng ký | Registered, outcome: done}
