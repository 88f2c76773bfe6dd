language: 1
procedure: view
version: 1
title: Ý kiến | Opinion
legal: {basis: [Mẫu]}
roles: {expert: Cơ quan được hỏi | The office that is asked}
data:
  width: {type: integer, title: Bề rộng đường | Width of the road}
open: {title: Hỏi | Ask, by: parent, to: asked}
states:
  asked:
    owner: expert
    duty: Trả lời | Answer
    within: 3 working days
    transitions:
      agree: {title: Đồng ý | Agree, needs: ["width?"], to: agreed}
      object: {title: Không đồng ý | Object, to: objected}
      visit: {title: Đi kiểm tra | Visit the site, to: visiting}
      silence: {title: Im lặng | Silence, after: expiry, to: silent}
      recall: {title: Thu hồi | Recall, by: parent, to: recalled}
  visiting:
    owner: expert
    duty: Kiểm tra thực địa | Inspect the site
    within: 10 working days
    transitions:
      agree: {needs: ["width?"], to: agreed}
      object: {to: objected}
  agreed: {title: Đồng ý | Agreed, outcome: done}
  silent: {title: Im lặng là đồng ý | Agreed by silence, outcome: done}
  objected: {title: Không đồng ý | Objected, outcome: refused}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled}
