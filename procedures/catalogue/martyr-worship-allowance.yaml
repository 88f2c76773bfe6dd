# yaml-language-server: $schema=../procedure.schema.json
# Worship allowance for a martyr. The commune has five working days, then the province has twelve. The applicant gets one due date.
language: 1
procedure: martyr-worship-allowance
version: 3
code: "1.010803"
title: Trợ cấp thờ cúng liệt sĩ | Worship allowance for a martyr
sector: Người có công | People with meritorious service
legal:
  basis:
    - "Pháp lệnh Ưu đãi người có công 02/2020/UBTVQH14, hiệu lực 01/7/2021"
    - "Nghị định 131/2021/NĐ-CP, hiệu lực 15/02/2022: giải quyết trợ cấp thờ cúng"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: Cổng Dịch vụ công quốc gia, thủ tục 1.010803
  unverified:
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để bổ sung"
    - "5 ngày làm việc của cấp xã, 12 ngày làm việc của Sở Nội vụ"
fee: Miễn phí | None
roles:
  officer@van_hoa_xa_hoi: Chuyên viên Phòng Văn hóa - Xã hội | Officer of the division of social affairs
  signer: Lãnh đạo Ủy ban nhân dân | Leader of the People's Committee
  so_noi_vu: Sở Nội vụ | Department of Home Affairs
documents:
  application:
    title: Đơn đề nghị hưởng trợ cấp thờ cúng | Application
    help: "Điền theo mẫu, ký tên, rồi chụp hoặc quét đủ các trang. | Fill in the prescribed form, sign it, and photograph or scan every page."
  family_authorisation:
    title: Văn bản ủy quyền của thân nhân | The family's authorisation of one worshipper
    help: "Thân nhân liệt sĩ cùng ký để cử một người thờ cúng. | Signed by the martyr's relatives, who name one person to keep the rites."
  martyr_certificate:
    title: Bản sao Bằng Tổ quốc ghi công | Copy of the martyr's certificate
    help: "Chụp rõ họ tên liệt sĩ và số bằng. | The martyr's name and the number must be legible."
data:
  worshipper: {type: string, personal: true, max: 100, title: Họ tên người thờ cúng | Name of the worshipper,
    help: "Ghi đầy đủ, có dấu, đúng như trên thẻ căn cước. | In full and with accents, as on the identity card."}
follows: one-stop-3
online: true
within: 17 ngày làm việc
warn_at: [50%, 1 ngày làm việc trước]
needs: [application, family_authorisation, "martyr_certificate?", worshipper]
steps:
  check:
    owner: officer@van_hoa_xa_hoi
    title: Thẩm tra và trình ký | Examine and submit
    duty: "Kiểm tra, lập danh sách, trình ký | Check it, draw up the list, submit for signature"
    within: 3 ngày
    event: submit
  sign:
    owner: signer
    title: Gửi Sở Nội vụ | Send to the department
    duty: Ký văn bản gửi Sở Nội vụ hoặc trả lại | Sign the letter to the department or send it back
    within: 2 ngày
    event: send_up
    not_by: submit
  province: {at: so_noi_vu, owner: signer, duty: Quyết định trợ cấp | Decide on the allowance, within: 12 ngày, event: decided, decides: true}
  collect: {owner: one_stop, duty: Trả quyết định trợ cấp | Hand the decision over}
