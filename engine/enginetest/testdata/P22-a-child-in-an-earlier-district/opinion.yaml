language: 1
procedure: opinion
version: 1
title: Ý kiến về cư trú | Opinion on a residence
legal: {basis: [Mẫu]}
roles: {officer: Cán bộ cư trú | Residence officer}
open: {title: Hỏi | Ask, by: parent, to: asked}
states:
  asked:
    owner: officer
    duty: Trả lời | Answer
    within: 3 working days
    transitions:
      agree: {title: Đồng ý | Agree, to: agreed}
  agreed: {title: Đồng ý | Agreed, outcome: done}
