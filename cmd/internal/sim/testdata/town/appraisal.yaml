# A child of a project. It cannot be recalled, so it may answer after it was replaced.
language: 1
procedure: appraisal
version: $VERSION
title: Thẩm tra | Appraisal
legal: {basis: [Luật Xây dựng 2014]}
roles: {examiner: Thẩm định | Examiner}
data:
  figure: {type: integer, title: Số liệu | Figure}
open: {title: Hỏi | Ask, by: parent, to: asked}
states:
  asked:
    national_status: 4
    owner: examiner
    duty: Trả lời | Answer
    within: 2 working days
    transitions:
      agree: {title: Đồng ý | Agree, needs: [figure], to: agreed}
      object: {title: Không đồng ý | Object, needs: ["figure?"], to: objected}
  agreed: {title: Đồng ý | Agreed, outcome: done, national_status: 9}
  objected: {title: Không đồng ý | Objected, outcome: refused, national_status: 9}
