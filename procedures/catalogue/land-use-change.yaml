# yaml-language-server: $schema=../procedure.schema.json
# Change of land-use purpose. The applicant pays after the decision is made, and gets two results: the decision and the certificate.
language: 1
procedure: land-use-change
version: 5
title: Chuyển mục đích sử dụng đất của cá nhân | Change of the purpose of land use
sector: Đất đai | Land
legal:
  basis:
    - "Luật Đất đai 2024, hiệu lực 01/8/2024: Điều 121, Điều 123 (chuyển mục đích, thẩm quyền), Điều 227 (trình tự)"
    - "Nghị định 102/2024/NĐ-CP, hiệu lực 01/8/2024; Nghị định 151/2025/NĐ-CP, hiệu lực 01/7/2025: thẩm quyền cấp xã"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: "Bộ dữ liệu quy trình đất đai của tỉnh Lâm Đồng, cuối năm 2025"
  unverified:
    - mã thủ tục
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để bổ sung"
    - "15 ngày làm việc không kể định giá đất và nộp tiền; vùng sâu, vùng xa thêm 10"
    - quyết định có hiệu lực trước hay sau khi nộp tiền
fee: Phần chênh lệch tiền sử dụng đất | The difference in the land-use fee
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  officer@kinh_te: Chuyên viên Phòng Kinh tế | Officer of the economic division
  head@kinh_te: Lãnh đạo Phòng Kinh tế | Head of the economic division
  signer: Chủ tịch Ủy ban nhân dân | Chairman of the People's Committee
  tax_office: Cơ quan thuế | Tax office
documents:
  application:
    title: Đơn xin chuyển mục đích sử dụng đất | Application
    help: "Điền theo mẫu, ký tên, rồi chụp hoặc quét đủ các trang. | Fill in the prescribed form, sign it, and photograph or scan every page."
  certificate:
    title: Giấy chứng nhận đã cấp | The certificate
    help: "Chụp hoặc quét tất cả các trang, kể cả trang bổ sung. | Photograph or scan every page, including any that were added."
    result_of: [first-land-certificate, land-transfer]
  site_record: Biên bản kiểm tra thực địa | Record of the site visit
  tax_notice: Thông báo tiền sử dụng đất | Notice of the land-use fee
  payment_proof:
    title: Chứng từ nộp tiền | Proof of payment
    help: "Giấy nộp tiền vào ngân sách nhà nước hoặc xác nhận của ngân hàng, đủ số tiền trên thông báo. Cán bộ sẽ đối chiếu trước khi trả kết quả. | The Treasury's receipt or the bank's confirmation, for the whole amount on the notice. An officer checks it before you get the result."
  draft: Dự thảo văn bản | Draft
  signed: Văn bản đã ký | Signed document
data:
  owner_name: {type: string, personal: true, max: 100, title: Họ tên người sử dụng đất | Name of the land user,
    help: "Ghi đầy đủ, có dấu, đúng như trên thẻ căn cước. | In full and with accents, as on the identity card."}
  remote_area: {type: boolean, by: office, title: "Vùng sâu, vùng xa | Remote area",
    help: "Nếu thửa đất ở vùng sâu, vùng xa, thời hạn dài thêm 10 ngày làm việc. | If the land lies in a remote area, the time limit is 10 working days longer."}
  fits_plan: {type: boolean, title: Phù hợp quy hoạch | Fits the land-use plan}
  promised: {type: date, title: Ngày hẹn lại | New date}
  result_number: {type: string, title: Số văn bản | Number of the document}
  collected_by: {type: string, personal: true, title: Người nhận | Collected by}
  postal_code: {type: string, personal: true, title: Mã vận đơn bưu chính | Postal tracking code}
  fee_paid: {type: money, title: "Phí, lệ phí đã thu | Fee paid"}
timers:
  legal:
    title: Thời hạn giải quyết | Time limit
    basis: ["Luật Đất đai 2024, Điều 227; Nghị định 151/2025/NĐ-CP"]
    within:
      - {when: has(data.remote_area) && data.remote_area, within: 25 working days}
      - 15 working days
    starts: [check, update]
    stops: [supplement, collect, collect_refusal]
    paused_in: [pricing, payment]
    warn_at: [50%, 1 working day before]
open: {title: Nộp hồ sơ | File, by: [applicant, one_stop], needs: [application, certificate, owner_name, "remote_area?"], to: arrived}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [update, collect, collect_refusal], to: withdrawn}
  apologise: {title: "Xin lỗi, hẹn lại ngày trả | Apologise, give a new date", needs: [reason, promised], at_most: 1, issues: apology, except: [arrived, supplement, payment, collect, collect_refusal]}
states:
  arrived:
    national_status: 1
    owner: one_stop
    duty: "Kiểm tra, tiếp nhận hoặc yêu cầu bổ sung | Check it, receive it or ask for what is missing"
    within: 8 working hours
    transitions:
      # Only the desk sets remote_area, and it must do so before the receipt. "supplied" also issues a receipt, so the request takes the field too.
      accept: {title: Tiếp nhận | Accept, needs: ["remote_area?"], issues: receipt, to: check}
      request_supplement: {title: Yêu cầu bổ sung (một lần) | Ask for what is missing (once), needs: [reason, lacks, "remote_area?"], at_most: 1, issues: supplement_request, to: supplement}
      decline: {title: Không tiếp nhận | Decline, needs: [reason], issues: refusal, to: declined}
  check:
    national_status: 4
    owner: officer@kinh_te
    duty: "Đối chiếu quy hoạch, kiểm tra thực địa, trình | Compare with the plan, visit the site, submit"
    within:
      - {when: has(data.remote_area) && data.remote_area, within: 16 working days}
      - 6 working days
    transitions:
      request_supplement: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      submit: {title: Trình lãnh đạo phòng | Submit to the head of the division, needs: [site_record, fits_plan, "draft?"], to: review}
  review:
    national_status: 4
    owner: head@kinh_te
    duty: "Xem xét, trình Chủ tịch | Review, submit to the chairman"
    within: 2 working days
    transitions:
      forward_up: {title: Trình Chủ tịch | Submit to the chairman, not_by: [submit], to: decide}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, at_most: 2, to: check}
  decide:
    national_status: 4
    owner: signer
    duty: Quyết định cho phép hoặc từ chối | Allow it or refuse
    within: 2 working days
    transitions:
      allow:
        title: Cho phép chuyển mục đích | Allow the change
        take_back: false
        not_by: [submit, forward_up]
        choose:
          - {when: "!data.fits_plan", refuse: Không phù hợp quy hoạch nên không thể cho phép | It does not fit the plan so it cannot be allowed}
          - {to: pricing}
      sign_refusal: {title: Ký văn bản từ chối | Sign the refusal, needs: [reason, "signed?", "result_number?"], issues: refusal, to: collect_refusal}
  pricing:
    national_status: 4
    owner: officer@kinh_te
    duty: "Theo dõi việc định giá đất, tính tiền | Follow up the land price and the fee"
    at: tax_office
    within: 10 working days
    warn_at: [1 working day after]
    transitions:
      assessed: {title: Có thông báo tiền sử dụng đất | The notice of the fee has come, needs: [tax_notice], issues: [notice, tax_notice], to: payment}
  payment:
    national_status: 6
    owner: one_stop
    duty: Theo dõi việc nộp tiền | Follow up the payment
    waits_for: applicant
    within: Người sử dụng đất nộp khi nào thì tính tiếp khi đó | The office goes on when it is paid
    transitions:
      # The applicant pays the Treasury, and only hands in the proof of payment here. The next step must check that proof.
      paid: {title: Nộp chứng từ nộp tiền | Hand in the proof of payment, by: [applicant, one_stop], needs: [payment_proof], to: update}
  update:
    national_status: 4
    owner: officer@kinh_te
    duty: "Đối chiếu chứng từ nộp tiền, cập nhật hồ sơ địa chính, Giấy chứng nhận | Check the proof of payment, update the land records and the certificate"
    within: 5 working days
    transitions:
      updated: {title: Đã cập nhật | Updated, needs: ["signed?", "result_number?"], issues: result, to: collect}
      reject_proof: {title: Chứng từ chưa hợp lệ | The proof of payment is not valid, needs: [reason], issues: notice, sends_back: true, at_most: 2, to: payment}
  collect:
    national_status: 9
    owner: one_stop
    duty: Trả quyết định và Giấy chứng nhận | Hand over the decision and the certificate
    waits_for: applicant
    within: Người sử dụng đất đến nhận lúc nào cũng được | They may be collected at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, needs: ["collected_by?", "postal_code?", "fee_paid?"], to: changed}
      reissue: {title: Làm lại kết quả bị sai | Reissue a wrong result, needs: [reason], sends_back: true, to: update}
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
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["application?", "certificate?"], issues: receipt, to: check}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  changed: {title: Đã chuyển mục đích sử dụng | Changed, outcome: done, national_status: 10}
  declined: {title: Không tiếp nhận | Not received, outcome: refused, national_status: 3}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed, national_status: 8}
