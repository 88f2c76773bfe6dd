# yaml-language-server: $schema=../procedure.schema.json
# Registration of a household business. When the applicant supplies a corrected dossier, the timer restarts from zero.
language: 1
procedure: household-business
version: 4
code: "1.001612"
title: Đăng ký thành lập hộ kinh doanh | Registration of a household business
sector: Hộ kinh doanh | Household businesses
legal:
  basis:
    - "Nghị định 168/2025/NĐ-CP, hiệu lực 01/7/2025: đăng ký hộ kinh doanh"
    - "Thông tư 68/2025/TT-BTC, hiệu lực 01/7/2025: biểu mẫu"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: Cổng Dịch vụ công quốc gia, thủ tục 1.001612
  unverified: [thời hạn từng bước nội bộ, "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để sửa hồ sơ", "hồ sơ sửa lại được tính lại 3 ngày", "thông báo mọi thiếu sót một lần", mức lệ phí]
fee: "Khoảng 100.000 đồng, theo nghị quyết của Hội đồng nhân dân cấp tỉnh | About 100,000 VND, as the provincial council sets"
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  officer@kinh_te: Chuyên viên Phòng Kinh tế | Officer of the economic division
  head@kinh_te: Lãnh đạo Phòng Kinh tế | Head of the economic division
  clerk: Văn thư | Registry clerk
documents:
  application:
    title: Giấy đề nghị đăng ký hộ kinh doanh | Application
    help: "Điền theo mẫu, ký tên, rồi chụp hoặc quét đủ các trang. | Fill in the prescribed form, sign it, and photograph or scan every page."
  family_minutes:
    title: Biên bản họp thành viên hộ gia đình | Minutes of the family members
    help: "Chỉ cần khi nhiều thành viên hộ gia đình cùng đăng ký. | Only needed if several members of the family register the business together."
  authorisation:
    title: Văn bản ủy quyền của các thành viên | Authorisation by the members
    help: "Chỉ cần khi nhiều thành viên hộ gia đình cùng đăng ký. | Only needed if several members of the family register the business together."
  tax_reply: Kết quả đối chiếu với cơ quan thuế | Result of the comparison with the tax office
  draft: Dự thảo văn bản | Draft
  signed: Văn bản đã ký | Signed document
data:
  owner_name: {type: string, personal: true, max: 100, title: Họ tên chủ hộ | Name of the owner,
    help: "Ghi đầy đủ, có dấu, đúng như trên thẻ căn cước. | In full and with accents, as on the identity card."}
  business_name: {type: string, search: true, max: 200, title: Tên hộ kinh doanh | Name of the business,
    help: "Gồm cụm từ «Hộ kinh doanh» và tên riêng của hộ. | The words «Hộ kinh doanh», followed by the name that you choose."}
  capital: {type: money, min: 1, title: Vốn kinh doanh | Capital,
    help: "Tổng số vốn do chủ hộ tự kê khai, tính bằng đồng. | The whole capital in đồng, as the owner declares it."}
  promised: {type: date, title: Ngày hẹn lại | New date}
  result_number: {type: string, title: Số văn bản | Number of the document}
  collected_by: {type: string, personal: true, title: Người nhận | Collected by}
  postal_code: {type: string, personal: true, title: Mã vận đơn bưu chính | Postal tracking code}
  fee_paid: {type: money, title: "Phí, lệ phí đã thu | Fee paid"}
timers:
  legal:
    title: Thời hạn đăng ký | Time limit for the registration
    basis: ["Nghị định 168/2025/NĐ-CP"]
    within: 3 working days
    starts: [examine]
    stops: [supplement, collect, collect_refusal]
    warn_at: [1 working day before]
open: {title: Nộp hồ sơ | File, by: [applicant, one_stop], needs: [application, owner_name, business_name, capital, "family_minutes?", "authorisation?"], to: arrived}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [issue, collect, seal_refusal, collect_refusal], to: withdrawn}
  apologise: {title: "Xin lỗi, hẹn lại ngày trả | Apologise, give a new date", needs: [reason, promised], at_most: 1, issues: apology, except: [arrived, supplement, collect, collect_refusal]}
states:
  arrived:
    national_status: 1
    owner: one_stop
    duty: "Kiểm tra, tiếp nhận hoặc yêu cầu bổ sung | Check it, receive it or ask for what is missing"
    within: 8 working hours
    transitions:
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: examine}
      request_supplement: {title: Yêu cầu bổ sung (một lần) | Ask for what is missing (once), needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      decline: {title: Không tiếp nhận | Decline, needs: [reason], issues: refusal, to: declined}
  examine:
    national_status: 4
    owner: officer@kinh_te
    duty: "Kiểm tra tên, ngành nghề, đối chiếu với thuế | Check name and trade, compare with the tax office"
    within: 12 working hours
    transitions:
      request_supplement: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      submit: {title: Trình ký | Submit for signature, needs: [tax_reply, "draft?"], to: sign}
      propose_refusal: {title: Trình từ chối | Propose a refusal, needs: [reason, "draft?"], to: sign_refusal}
  sign:
    national_status: 4
    owner: head@kinh_te
    duty: Ký giấy chứng nhận hoặc trả lại | Sign the certificate or send it back
    within: 4 working hours
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], to: issue}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, to: examine}
  issue:
    national_status: 4
    owner: clerk
    duty: "Cấp số, đóng dấu, gửi thuế | Number, stamp, send to the tax office"
    within: 4 working hours
    transitions:
      issued: {title: Đã cấp số | Numbered, needs: ["signed?", "result_number?"], issues: result, to: collect}
  collect:
    national_status: 9
    owner: one_stop
    duty: "Thu lệ phí, trả giấy chứng nhận | Take the fee, hand the certificate over"
    waits_for: applicant
    within: Chủ hộ đến nhận lúc nào cũng được | The owner may collect it at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, needs: ["collected_by?", "postal_code?", "fee_paid?"], to: registered}
      reissue: {title: Làm lại kết quả bị sai | Reissue a wrong result, needs: [reason], sends_back: true, to: examine}
  sign_refusal:
    national_status: 4
    owner: head@kinh_te
    duty: Ký văn bản từ chối hoặc trả lại | Sign the refusal or send it back
    within: 4 working hours
    transitions:
      sign_refusal: {title: Ký văn bản từ chối | Sign the refusal, not_by: [propose_refusal], to: seal_refusal}
      send_back: {needs: [reason], sends_back: true, to: examine}
  seal_refusal:
    national_status: 4
    owner: clerk
    duty: "Cấp số, đóng dấu văn bản từ chối | Number and seal the refusal"
    within: 4 working hours
    transitions:
      seal_refusal: {title: Đã đóng dấu văn bản từ chối | Refusal sealed, needs: [reason, "signed?", "result_number?"], issues: refusal, to: collect_refusal}
  collect_refusal:
    national_status: 9
    owner: one_stop
    duty: Trả văn bản từ chối | Hand over the refusal
    waits_for: applicant
    within: Người nộp đến nhận lúc nào cũng được | It may be collected at any time
    transitions:
      give_refusal: {title: Trả văn bản từ chối | Hand over the refusal, needs: ["collected_by?", "postal_code?"], to: refused}
  supplement:
    national_status: 5
    owner: one_stop
    duty: Theo dõi việc sửa hồ sơ | Follow up the corrected dossier
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã nộp hồ sơ sửa lại | Corrected, by: [applicant, one_stop], needs: ["application?", "business_name?", "family_minutes?", "authorisation?"], issues: receipt, to: examine}
      lapse: {title: Không nộp lại | Never corrected, after: expiry, issues: notice, to: lapsed}
  registered: {title: Đã đăng ký | Registered, outcome: done, national_status: 10}
  declined: {title: Không tiếp nhận | Not received, outcome: refused, national_status: 3}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút hồ sơ | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn sửa hồ sơ | Lapsed, outcome: lapsed, national_status: 8}
