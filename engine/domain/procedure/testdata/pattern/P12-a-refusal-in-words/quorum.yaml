language: 1
procedure: quorum
version: 1
title: Từ chối có lý do | A refusal in words
legal: {basis: [Mẫu của ngôn ngữ]}
roles:
  council: Hội đồng | Council
data:
  members: {type: integer, title: Số thành viên | Members}
  present: {type: integer, title: Số người có mặt | Present}
open: {title: Lập hội đồng | Set up, by: council, needs: [members], to: meeting}
states:
  meeting:
    owner: council
    duty: Họp và kết luận | Meet and conclude
    within: 10 days
    transitions:
      conclude:
        title: Kết luận | Conclude
        needs: [present]
        choose:
          - {when: "data.present * 3 < data.members * 2", refuse: Không đủ hai phần ba thành viên | Quorum of two thirds not reached}
          - {when: "count.conclude == 0", issues: result, to: done}
          - {to: late}
      no_quorum: {title: Hoãn họp | Adjourn, needs: [reason], at_most: 2, issues: notice}
  done: {title: Xong | Done, outcome: done}
  late: {title: Đã kết luận trước đó | Concluded before, outcome: done}
