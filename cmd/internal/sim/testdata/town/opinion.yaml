# The child of a consent.
language: 1
procedure: opinion
version: $VERSION
title: Ý kiến | Opinion
legal: {basis: [Luật Xây dựng 2014]}
roles: {adviser: Cơ quan được hỏi | Adviser}
data:
  owner: {type: string, personal: true, by: parent, title: Chủ hộ | Owner}
open: {title: Hỏi | Ask, by: parent, needs: ["owner?"], to: asked}
states:
  asked:
    national_status: 4
    owner: adviser
    duty: Trả lời | Answer
    within: 2 working days
    transitions:
      agree: {title: Đồng ý | Agree, to: agreed}
      object: {title: Không đồng ý | Object, to: objected}
      recall: {title: Thu hồi | Recall, by: parent, to: recalled}
  agreed: {title: Đồng ý | Agreed, outcome: done, national_status: 9}
  objected: {title: Không đồng ý | Objected, outcome: refused, national_status: 9}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled, national_status: 9}
