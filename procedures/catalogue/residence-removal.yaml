# yaml-language-server: $schema=../procedure.schema.json
# The permanent residence of somebody who has died, removed at the family's word or as a child of death-bundle.
language: 1
procedure: residence-removal
version: 2
code: "1.003197"
title: Xóa đăng ký thường trú của người đã chết | Removal of a deceased person's permanent residence
legal:
  basis:
    - "Luật Cư trú 2020, hiệu lực 01/7/2021: Điều 24 khoản 1 điểm a"
    - "Nghị định 154/2024/NĐ-CP: Điều 9, sửa đổi bởi Nghị định 58/2026/NĐ-CP, hiệu lực 15/3/2026 (1 ngày làm việc từ khi nhận thông tin)"
  source: "Báo chí tháng 2 và tháng 3/2026 về Nghị định 58/2026/NĐ-CP"
  unverified: [thời hạn từng bước nội bộ, "mã thủ tục: Bộ Công an đổi mã các thủ tục cư trú năm 2026"]
fee: Miễn phí | None
roles:
  police: Công an cấp xã | Commune police
  police_head: Chỉ huy công an cấp xã | Head of the commune police
documents:
  declaration: Tờ khai thay đổi thông tin cư trú | Declaration
data:
  deceased_number: {type: personal_number, personal: true, title: Số định danh của người chết | Personal number of the deceased}
clocks:
  legal:
    title: Thời hạn xóa đăng ký | Time limit for the removal
    basis: ["Nghị định 154/2024/NĐ-CP, Điều 9"]
    within: 1 working day
    warn_at: [50%]
open: {title: Nộp hồ sơ | File, by: [applicant, police, parent], needs: [declaration, deceased_number], issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, police, parent], to: withdrawn}
states:
  check:
    national_status: 4
    owner: police
    duty: "Đối chiếu với dữ liệu khai tử, trình duyệt | Compare with the registered death, submit for approval"
    within: 6 working hours
    moves:
      submit: {title: Trình duyệt | Submit for approval, to: approve}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  approve:
    national_status: 4
    owner: police_head
    duty: "Duyệt, cập nhật cơ sở dữ liệu hoặc trả lại | Approve, update the database or send back"
    within: 2 working hours
    moves:
      approve: {title: Duyệt | Approve, not_by: [submit], issues: result, to: removed}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, at_most: 2, to: check}
  removed: {title: Đã xóa đăng ký thường trú | Removed, outcome: done, national_status: 10}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
