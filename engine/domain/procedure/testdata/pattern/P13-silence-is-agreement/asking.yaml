language: 1
procedure: asking
version: 1
title: Hỏi ý kiến | Ask for an opinion
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  appraiser: Cơ quan thẩm định | Appraising office
  fire_police: Cảnh sát chữa cháy | Fire police
open: {title: Tiếp nhận | Receive, by: appraiser, issues: receipt, to: consult}
states:
  consult:
    owner: appraiser
    duty: Theo dõi ý kiến | Follow up the opinion
    waits_for: child
    within: 15 days
    opens:
      fire: {procedure: opinion, at: fire_police}
    transitions:
      answered:
        title: Có ý kiến | Answer in
        after: all children
        choose:
          - {when: "children.fire.state == 'silent'", to: agreed_in_silence}
          - {to: answered}
  agreed_in_silence: {title: Im lặng là đồng ý | Silence is agreement, outcome: done}
  answered: {title: Đã có ý kiến | Answered, outcome: done}
