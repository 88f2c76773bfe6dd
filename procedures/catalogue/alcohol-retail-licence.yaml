# yaml-language-server: $schema=../procedure.schema.json
# Licence to sell alcohol by retail. The office must ask for missing documents within three working days of receiving
# the application. The indicator improper-supplement reports a later request.
language: 1
procedure: alcohol-retail-licence
version: 4
code: "2.000620"
title: Cấp giấy phép bán lẻ rượu | Licence to sell alcohol by retail
sector: Lưu thông hàng hóa trong nước | Domestic trade
legal:
  basis:
    - "Nghị định 105/2017/NĐ-CP, hiệu lực 01/11/2017: Điều 13 (điều kiện), Điều 23, Điều 25 (hồ sơ, thủ tục)"
    - "Nghị định 17/2020/NĐ-CP, hiệu lực 22/3/2020: sửa đổi điều kiện, hồ sơ"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: Cổng Dịch vụ công tỉnh Cao Bằng, thủ tục 2.000620
  unverified:
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để bổ sung"
    - thẩm quyền của cấp xã từ 01/7/2025
    - "10 ngày làm việc; Cao Bằng rút còn 8"
fee: "Doanh nghiệp 1.200.000 đồng, hộ kinh doanh 400.000 đồng mỗi điểm; ngoài đô thị một nửa | 1,200,000 VND a shop of a company, 400,000 of a household; half outside towns"
roles:
  officer@kinh_te: Chuyên viên Phòng Kinh tế | Officer of the economic division
  head@kinh_te: Lãnh đạo Phòng Kinh tế | Head of the economic division
documents:
  application:
    title: Đơn đề nghị cấp giấy phép | Application
    help: "Điền theo mẫu, ký tên, rồi chụp hoặc quét đủ các trang. | Fill in the prescribed form, sign it, and photograph or scan every page."
  registration:
    title: Giấy chứng nhận đăng ký kinh doanh | Business registration
    help: "Của hộ kinh doanh, hợp tác xã hoặc doanh nghiệp đứng tên cửa hàng. | That of the household business, cooperative or company that runs the shop."
    result_of: household-business
  premises:
    title: Giấy tờ về địa điểm kinh doanh | Right to use the shop
    help: "Ví dụ hợp đồng thuê, mượn hoặc giấy chứng nhận quyền sử dụng đất. | For example the lease, or the certificate of the right to use the land."
  supply_contract:
    title: Hợp đồng hoặc thư xác nhận của nhà cung cấp | Contract or letter of a supplier
    help: "Của thương nhân sản xuất, phân phối hoặc bán buôn rượu. | From a producer, distributor or wholesaler of spirits."
data:
  shop_name: {type: string, search: true, max: 200, title: Tên cửa hàng | Name of the shop,
    help: "Tên ghi trên biển hiệu, sẽ in vào giấy phép. | The name on the sign, which the licence will show."}
  applicant_name: {type: string, personal: true, max: 100, title: Họ tên người nộp | Name of the applicant,
    help: "Ghi đầy đủ, có dấu, đúng như trên thẻ căn cước. | In full and with accents, as on the identity card."}
follows: one-stop-3
online: true
within: 10 ngày làm việc
warn_at: [50%, 1 ngày làm việc trước]
needs: [application, "registration?", premises, supply_contract, shop_name, "applicant_name?"]
steps:
  appraise:
    owner: officer@kinh_te
    duty: "Thẩm định điều kiện, dự thảo giấy phép | Appraise the conditions, draft the licence"
    within: 7 ngày
    event: submit
    title: Thẩm tra và trình ký | Examine and submit
  sign:
    owner: head@kinh_te
    duty: Ký giấy phép hoặc trả lại | Sign the licence or send it back
    within: 2 ngày
    title: Ký | Sign
    not_by: submit
    decides: true
  issue:
    owner: clerk
    duty: "Cấp số, đóng dấu | Number and stamp it"
    within: 4 giờ
    event: issued
    title: Cấp số | Number it
  collect:
    owner: one_stop
    duty: "Thu phí, trả giấy phép | Take the fee, hand the licence over"
