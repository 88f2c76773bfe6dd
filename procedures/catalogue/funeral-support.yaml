# yaml-language-server: $schema=../procedure.schema.json
# Pays the funeral costs of a person who was on social support. The case can also be opened as a part of death-bundle.
language: 1
procedure: funeral-support
version: 3
code: "1.116910"
title: Hỗ trợ chi phí mai táng cho đối tượng bảo trợ xã hội | Funeral costs of a person on social support
sector: Bảo trợ xã hội | Social assistance
legal:
  basis:
    - "Nghị định 335/2026/NĐ-CP, hiệu lực 05/10/2026: chính sách trợ giúp xã hội, thay Nghị định 20/2021/NĐ-CP"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: Danh mục thủ tục công khai của địa phương năm 2026, thủ tục 1.116910, trước đây 1.001731
  unverified:
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để bổ sung"
    - "3 ngày làm việc: theo thủ tục cũ và theo cổng của một tỉnh"
    - "người hưởng trợ cấp hưu trí xã hội: thủ tục 1.014028, cùng các bước"
fee: Miễn phí | None
roles:
  officer@van_hoa_xa_hoi: Chuyên viên Phòng Văn hóa - Xã hội | Officer of the division of social affairs
  signer: Lãnh đạo Ủy ban nhân dân | Leader of the People's Committee
documents:
  declaration:
    title: Tờ khai đề nghị hỗ trợ chi phí mai táng | Declaration
    help: "Điền theo mẫu, ký tên, rồi chụp hoặc quét đủ các trang. | Fill in the prescribed form, sign it, and photograph or scan every page."
  death_extract:
    title: Trích lục khai tử | Extract of the death registration
    help: "Không cần nếu cơ quan tra cứu được việc khai tử trong cơ sở dữ liệu. | Not needed if the office can look the death up in its databases."
    result_of: death-registration
data:
  requester: {type: string, personal: true, max: 100, title: Họ tên người lo mai táng | Name of who arranges the funeral,
    help: "Ghi đầy đủ, có dấu, đúng như trên thẻ căn cước. | In full and with accents, as on the identity card."}
  deceased_number: {type: personal_number, personal: true, title: Số định danh của người chết | Personal number of the deceased,
    help: "12 chữ số trên thẻ căn cước của người đã mất. | The 12 digits on the identity card of the person who has died."}
  bundled: {type: boolean, by: parent, title: Thuộc nhóm liên thông khai tử | In a death bundle} # set by earlier versions of the bundle
follows: one-stop-3
online: true
within: 3 ngày làm việc
needs: [declaration, requester, deceased_number, "death_extract?", "bundled?"]
steps:
  review:
    owner: officer@van_hoa_xa_hoi
    title: Thẩm tra và trình ký | Examine and submit
    duty: "Đối chiếu danh sách đang hưởng trợ cấp, trình quyết định | Compare with the list of those on support, submit the decision"
    within: 2 ngày
    event: submit
  sign: {owner: signer, title: Ký | Sign, duty: Ký quyết định hoặc trả lại | Sign the decision or send it back, within: 1 ngày, not_by: submit, decides: true}
  collect: {owner: one_stop, duty: "Trả quyết định, gửi nơi chi trả | Hand the decision over, send it to the payer"}
