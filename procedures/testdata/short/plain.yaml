language: 1
procedure: disability-employer
version: 1
code: "1.001806"
title: Công nhận cơ sở sản xuất
legal: {basis: ["Quyết định 2022/QĐ-UBND"]}
follows: one-stop-3
within: 10 ngày làm việc
steps:
  receive: {owner: one_stop, within: "0,5 ngày", duty: Tiếp nhận}
  allot: {owner: head, within: "0,5 ngày", duty: Phân công}
  examine: {owner: officer, within: 7 ngày, duty: Thẩm định}
  review: {owner: head, within: "0,5 ngày", duty: Xem xét}
  sign: {owner: signer, within: 1 ngày, duty: Phê duyệt, decides: true}
  issue: {owner: clerk, within: "0,5 ngày", duty: Đóng dấu}
