# A child of a project. It can be recalled, and silence agrees.
language: 1
procedure: advice
version: $VERSION
title: Góp ý | Advice
legal: {basis: [Luật Xây dựng 2014]}
roles: {adviser: Cơ quan được hỏi | Adviser}
data:
  owner: {type: string, personal: true, by: parent, title: Chủ hộ | Owner}
  figure: {type: integer, title: Số liệu | Figure}
open: {title: Hỏi | Ask, by: parent, needs: ["owner?"], to: asked}
states:
  asked:
    national_status: 4
    owner: adviser
    duty: Trả lời | Answer
    within: 1 working day
    transitions:
      agree: {title: Đồng ý | Agree, needs: [figure], to: agreed}
      object: {title: Không đồng ý | Object, needs: ["figure?"], to: objected}
      silence: {title: Im lặng | Silence, after: expiry, to: silent}
      recall: {title: Thu hồi | Recall, by: parent, to: recalled}
  agreed: {title: Đồng ý | Agreed, outcome: done, national_status: 9}
  objected: {title: Không đồng ý | Objected, outcome: refused, national_status: 9}
  silent: {title: Không trả lời | Silent, outcome: done, national_status: 9}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled, national_status: 9}
