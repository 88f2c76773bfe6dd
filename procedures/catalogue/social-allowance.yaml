# yaml-language-server: $schema=../procedure.schema.json
# Monthly social allowance. The proposal is posted in public for two working days. An objection gives the office seven more to investigate.
language: 1
procedure: social-allowance
version: 2
code: "1.001776"
title: Trợ cấp xã hội hằng tháng | Monthly social allowance
sector: Bảo trợ xã hội | Social assistance
legal:
  basis:
    - "Nghị định 20/2021/NĐ-CP, hiệu lực 01/7/2021: Điều 5 đến Điều 8 (đối tượng, mức, thủ tục)"
    - "Nghị định 76/2024/NĐ-CP, hiệu lực 01/7/2024: mức chuẩn; Nghị định 147/2025/NĐ-CP, hiệu lực 01/7/2025: cấp xã quyết định"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: Cổng Dịch vụ công quốc gia, thủ tục 1.001776
  unverified:
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để bổ sung"
    - "10 ngày làm việc sau khi bỏ cấp huyện; niêm yết 2 ngày; xác minh khiếu nại thêm 7 ngày làm việc"
    - "Nghị định 335/2026/NĐ-CP, hiệu lực 05/10/2026, thay Nghị định 20/2021/NĐ-CP và Nghị định 76/2024/NĐ-CP; mã mới 1.116909: chưa đối chiếu"
fee: Miễn phí | None
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  officer@van_hoa_xa_hoi: Chuyên viên Phòng Văn hóa - Xã hội | Officer of the division of social affairs
  head@van_hoa_xa_hoi: Lãnh đạo Phòng Văn hóa - Xã hội | Head of the division of social affairs
  signer: Lãnh đạo Ủy ban nhân dân | Leader of the People's Committee
documents:
  declaration:
    title: Tờ khai đề nghị trợ giúp xã hội | Declaration
    help: "Điền theo mẫu, ký tên, rồi chụp hoặc quét đủ các trang. | Fill in the prescribed form, sign it, and photograph or scan every page."
  grounds:
    title: Giấy xác nhận khuyết tật hoặc căn cứ khác | Disability certificate or other ground
    help: "Giấy tờ cho thấy người hưởng thuộc diện được trợ giúp, nếu có. | Any paper that shows why the beneficiary qualifies."
    result_of: disability-level
  posting_record: Biên bản kết thúc niêm yết | Record of the posting
  findings: Kết luận về khiếu nại | Conclusion on the objection
  draft: Dự thảo văn bản | Draft
  signed: Văn bản đã ký | Signed document
data:
  beneficiary: {type: string, personal: true, max: 100, title: Họ tên người hưởng | Name of the beneficiary,
    help: "Ghi đầy đủ, có dấu, đúng như trên thẻ căn cước. | In full and with accents, as on the identity card."}
  promised: {type: date, title: Ngày hẹn lại | New date}
  result_number: {type: string, title: Số văn bản | Number of the document}
  collected_by: {type: string, personal: true, title: Người nhận | Collected by}
  postal_code: {type: string, personal: true, title: Mã vận đơn bưu chính | Postal tracking code}
  fee_paid: {type: money, title: "Phí, lệ phí đã thu | Fee paid"}
timers:
  legal:
    title: Thời hạn quyết định | Time limit to decide
    basis: ["Nghị định 20/2021/NĐ-CP, Điều 8"]
    within: 10 working days
    starts: [review]
    stops: [supplement, collect, collect_refusal]
    warn_at: [50%, 1 working day before]
open: {title: Nộp hồ sơ | File, by: [applicant, one_stop], needs: [declaration, "grounds?", beneficiary], to: arrived}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [collect, collect_refusal], to: withdrawn}
  apologise: {title: "Xin lỗi, hẹn lại ngày trả | Apologise, give a new date", needs: [reason, promised], at_most: 1, issues: apology, except: [arrived, supplement, collect, collect_refusal]}
states:
  arrived:
    national_status: 1
    owner: one_stop
    duty: "Kiểm tra, tiếp nhận hoặc yêu cầu bổ sung | Check it, receive it or ask for what is missing"
    within: 8 working hours
    transitions:
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: review}
      request_supplement: {title: Yêu cầu bổ sung (một lần) | Ask for what is missing (once), needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      decline: {title: Không tiếp nhận | Decline, needs: [reason], issues: refusal, to: declined}
  review:
    national_status: 4
    owner: officer@van_hoa_xa_hoi
    duty: "Xét hồ sơ, đến nhà khi cần, lập danh sách niêm yết | Review it, visit the home where needed, prepare the posting"
    within: 4 working days
    transitions:
      request_supplement: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      post: {title: Niêm yết tại trụ sở | Post it at the office, issues: notice, to: posting}
      propose_refusal: {title: Trình từ chối | Propose a refusal, needs: [reason, "draft?"], to: sign_refusal}
  posting:
    national_status: 4
    owner: officer@van_hoa_xa_hoi
    duty: "Niêm yết, nhận ý kiến | Keep it posted, take objections"
    waits_for: date
    within: 2 working days
    transitions:
      object: {title: Có khiếu nại | Somebody objects, by: [officer@van_hoa_xa_hoi, one_stop], needs: [reason]}
      posted: {title: Hết thời gian niêm yết | The posting is over, after: expiry, to: conclude}
  conclude:
    national_status: 4
    owner: head@van_hoa_xa_hoi
    duty: "Xem kết quả niêm yết, trình quyết định | See what the posting brought, submit the decision"
    within: 1 working day
    transitions:
      look_into: {title: Kéo dài để xác minh khiếu nại | More time to look into the objection, when: count.object > 0, needs: [reason], at_most: 1, extends: {legal: 7 working days, visit: 7 working days}, issues: notice}
      submit:
        title: Trình ký | Submit for signature
        needs: [posting_record, "draft?"]
        choose:
          - {when: count.object > 0, needs: [findings], to: sign}
          - {to: sign}
      send_back: {title: Trả lại để xét lại | Send back, needs: [reason], sends_back: true, at_most: 1, to: review}
  sign:
    national_status: 4
    owner: signer
    duty: Ký quyết định hoặc từ chối | Sign the decision or refuse
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], needs: ["signed?", "result_number?"], issues: result, to: collect}
      sign_refusal: {title: Ký văn bản từ chối | Sign the refusal, needs: [reason, "signed?", "result_number?"], issues: refusal, to: collect_refusal}
  collect:
    national_status: 9
    owner: one_stop
    duty: "Trả quyết định, gửi nơi chi trả | Hand the decision over, send it to the payer"
    waits_for: applicant
    within: Người hưởng đến nhận lúc nào cũng được | It may be collected at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, needs: ["collected_by?", "postal_code?", "fee_paid?"], to: granted}
      reissue: {title: Làm lại kết quả bị sai | Reissue a wrong result, needs: [reason], sends_back: true, to: review}
  sign_refusal:
    national_status: 4
    owner: signer
    duty: Ký văn bản từ chối hoặc trả lại | Sign the refusal or send it back
    within: 2 working days
    transitions:
      sign_refusal: {not_by: [propose_refusal], needs: [reason, "signed?", "result_number?"], issues: refusal, to: collect_refusal}
      send_back: {needs: [reason], sends_back: true, to: review}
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
    duty: Theo dõi việc bổ sung hồ sơ | Follow up what is missing
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["declaration?", "grounds?"], issues: receipt, to: review}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  granted: {title: Đã có quyết định trợ cấp | Granted, outcome: done, national_status: 10}
  declined: {title: Không tiếp nhận | Not received, outcome: refused, national_status: 3}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed, national_status: 8}
