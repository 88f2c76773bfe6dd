language: 1
procedure: first-guard
version: 1
title: Điều kiện đúng đầu tiên | First true guard wins
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
data:
  a: {type: boolean, title: Điều a | Fact a}
  b: {type: boolean, title: Điều b | Fact b}
open: {title: Tiếp nhận | Receive, by: one_stop, needs: [a, b], issues: receipt, to: sort}
states:
  sort:
    owner: one_stop
    duty: Phân loại | Sort
    within: 1 working day
    transitions:
      sorted:
        title: Đã phân loại | Sorted
        choose:
          - {when: data.a, to: one}
          - {when: data.b, to: two}
          - {to: three}
  one: {title: Nhánh một | Branch one, outcome: done}
  two: {title: Nhánh hai | Branch two, outcome: done}
  three: {title: Nhánh ba | Branch three, outcome: done}
