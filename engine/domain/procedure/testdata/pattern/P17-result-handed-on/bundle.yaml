language: 1
procedure: bundle
version: 1
title: Liên thông hai bước | Result handed on
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  registrar: Hộ tịch | Registrar
  police: Công an | Police
data:
  personal_number: {type: string, personal: true, title: Số định danh | Personal number}
open: {title: Tiếp nhận | Receive, by: one_stop, issues: receipt, to: birth}
states:
  birth:
    owner: one_stop
    duty: Theo dõi đăng ký khai sinh | Follow up the birth registration
    waits_for: child
    within: 2 working days
    opens:
      birth: {procedure: birth, at: registrar, returns: {personal_number: personal_number}}
    transitions:
      registered:
        title: Đã đăng ký | Registered
        after: all children
        choose:
          - {when: has(data.personal_number), to: residence}
          - {to: failed}
  residence:
    owner: one_stop
    duty: Theo dõi đăng ký thường trú | Follow up the residence registration
    waits_for: child
    within: 2 working days
    opens:
      residence: {procedure: residence, at: police, when: has(data.personal_number), with: {personal_number: personal_number}}
    transitions:
      resident: {title: Đã đăng ký thường trú | Residence registered, after: all children, to: done}
  done: {title: Xong | Done, outcome: done}
  failed: {title: Không đăng ký được | Not registered, outcome: refused}
