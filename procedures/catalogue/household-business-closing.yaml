# yaml-language-server: $schema=../procedure.schema.json
# Closing a household business. Its taxes must be paid first. The office checks that with the tax office, not with the owner.
language: 1
procedure: household-business-closing
version: 5
code: "1.001266"
title: Chấm dứt hoạt động hộ kinh doanh | Closing of a household business
sector: Hộ kinh doanh | Household businesses
legal:
  basis:
    - "Nghị định 168/2025/NĐ-CP, hiệu lực 01/7/2025: đăng ký hộ kinh doanh"
    - "Thông tư 68/2025/TT-BTC, hiệu lực 01/7/2025: biểu mẫu"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: Cổng Dịch vụ công quốc gia, thủ tục 1.001266
  unverified:
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để bổ sung"
    - "3 ngày làm việc; có nơi giải quyết trong ngày"
    - thời hạn tạm dừng khi chờ cơ quan thuế
fee: Miễn phí | None
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  officer@kinh_te: Chuyên viên Phòng Kinh tế | Officer of the economic division
  head@kinh_te: Lãnh đạo Phòng Kinh tế | Head of the economic division
  tax_office: Cơ quan thuế | Tax office
documents:
  notice:
    title: Thông báo chấm dứt hoạt động | Notice of closing
    help: "Điền theo mẫu, ký tên, rồi chụp hoặc quét đủ các trang. | Fill in the prescribed form, sign it, and photograph or scan every page."
  certificate:
    title: Giấy chứng nhận đăng ký hộ kinh doanh | Registration certificate
    help: "Giấy chứng nhận của hộ kinh doanh sẽ chấm dứt hoạt động. | The certificate of the business that is closing."
    result_of: household-business
  tax_reply: Trả lời của cơ quan thuế về nghĩa vụ thuế | The tax office's answer on the taxes
  draft: Dự thảo văn bản | Draft
  signed: Văn bản đã ký | Signed document
data:
  owner_name: {type: string, personal: true, max: 100, title: Họ tên chủ hộ | Name of the owner,
    help: "Ghi đầy đủ, có dấu, đúng như trên thẻ căn cước. | In full and with accents, as on the identity card."}
  taxes_settled: {type: boolean, title: Đã hoàn thành nghĩa vụ thuế | The taxes are settled}
  promised: {type: date, title: Ngày hẹn lại | New date}
  result_number: {type: string, title: Số văn bản | Number of the document}
  collected_by: {type: string, personal: true, title: Người nhận | Collected by}
  postal_code: {type: string, personal: true, title: Mã vận đơn bưu chính | Postal tracking code}
  fee_paid: {type: money, title: "Phí, lệ phí đã thu | Fee paid"}
timers:
  legal:
    title: Thời hạn giải quyết | Time limit
    basis: ["Nghị định 168/2025/NĐ-CP"]
    within: 3 working days
    starts: [examine]
    stops: [collect, collect_refusal]
    paused_in: [taxes]
    warn_at: [1 working day before]
open: {title: Nộp hồ sơ | File, by: [applicant, one_stop], needs: [notice, owner_name, "certificate?"], to: arrived}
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
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: examine}
      request_supplement: {title: Yêu cầu bổ sung (một lần) | Ask for what is missing (once), needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      decline: {title: Không tiếp nhận | Decline, needs: [reason], issues: refusal, to: declined}
  examine:
    national_status: 4
    owner: officer@kinh_te
    duty: "Hỏi cơ quan thuế, trình ký thông báo | Ask the tax office, submit the notice for signature"
    within: 12 working hours
    transitions:
      ask_taxes: {title: Hỏi cơ quan thuế | Ask the tax office, at_most: 1, take_back: false, to: taxes}
      submit:
        title: Trình ký | Submit for signature
        needs: ["draft?"]
        choose:
          - {when: "!has(data.taxes_settled) || !data.taxes_settled", refuse: Chưa có xác nhận hoàn thành nghĩa vụ thuế | The taxes are not confirmed as settled}
          - {to: sign}
      propose_refusal: {title: Trình từ chối | Propose a refusal, needs: [reason, "draft?"], to: sign_refusal}
  taxes:
    national_status: 4
    owner: officer@kinh_te
    duty: Theo dõi trả lời của cơ quan thuế | Follow up the tax office
    at: tax_office
    within: 5 working days
    warn_at: [1 working day after]
    transitions:
      answered: {title: Cơ quan thuế đã trả lời | The tax office has answered, needs: [tax_reply, taxes_settled], to: examine}
  sign:
    national_status: 4
    owner: head@kinh_te
    duty: Ký thông báo hoặc trả lại | Sign the notice or send it back
    within: 4 working hours
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], needs: ["signed?", "result_number?"], issues: result, to: collect}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, to: examine}
  collect:
    national_status: 9
    owner: one_stop
    duty: Trả thông báo chấm dứt hoạt động | Hand the notice of closing over
    waits_for: applicant
    within: Chủ hộ đến nhận lúc nào cũng được | The owner may collect it at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, needs: ["collected_by?", "postal_code?", "fee_paid?"], to: closed}
      reissue: {title: Làm lại kết quả bị sai | Reissue a wrong result, needs: [reason], sends_back: true, to: examine}
  sign_refusal:
    national_status: 4
    owner: head@kinh_te
    duty: Ký văn bản từ chối hoặc trả lại | Sign the refusal or send it back
    within: 4 working hours
    transitions:
      sign_refusal: {title: Ký văn bản từ chối | Sign the refusal, not_by: [propose_refusal], needs: [reason, "signed?", "result_number?"], issues: refusal, to: collect_refusal}
      send_back: {needs: [reason], sends_back: true, to: examine}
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
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["notice?", "certificate?"], issues: receipt, to: examine}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  closed: {title: Đã chấm dứt hoạt động | Closed, outcome: done, national_status: 10}
  declined: {title: Không tiếp nhận | Not received, outcome: refused, national_status: 3}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed, national_status: 8}
