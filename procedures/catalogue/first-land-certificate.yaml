# yaml-language-server: $schema=../procedure.schema.json
# First land certificate. The timer pauses for the fifteen days of public posting, for the tax office, and for the owner's payment.
language: 1
procedure: first-land-certificate
version: 6
code: "1.013978"
title: "Đăng ký, cấp Giấy chứng nhận đất lần đầu | First registration and certificate of land"
sector: Đất đai | Land
legal:
  basis:
    - "Luật Đất đai 2024, hiệu lực 01/8/2024: Điều 136 đến Điều 140"
    - "Nghị định 101/2024/NĐ-CP, hiệu lực 01/8/2024; Nghị định 151/2025/NĐ-CP, hiệu lực 01/7/2025: Điều 18 (cấp xã cấp Giấy chứng nhận)"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: "Bộ dữ liệu quy trình đất đai của tỉnh Lâm Đồng, cuối năm 2025"
  unverified:
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến; 30 ngày để bổ sung"
    - "17 ngày làm việc để đăng ký và 3 ngày để cấp; vùng sâu, vùng xa thêm 10"
    - "đóng hồ sơ nếu sau 1 năm chưa nộp tiền"
fee: "Theo nghị quyết của Hội đồng nhân dân cấp tỉnh; lệ phí trước bạ 0,5%; tiền sử dụng đất nếu có | As the provincial council sets; 0.5% registration fee; land-use fee if any"
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  officer@kinh_te: Chuyên viên Phòng Kinh tế | Officer of the economic division
  head@kinh_te: Lãnh đạo Phòng Kinh tế | Head of the economic division
  signer: Chủ tịch Ủy ban nhân dân | Chairman of the People's Committee
  clerk: Văn thư | Registry clerk
  tax_office: Cơ quan thuế | Tax office
documents:
  application:
    title: Đơn đăng ký đất đai (mẫu 15) | Application (form 15)
    help: "Điền theo mẫu, ký tên, rồi chụp hoặc quét đủ các trang. | Fill in the prescribed form, sign it, and photograph or scan every page."
  land_papers:
    title: Giấy tờ về quyền sử dụng đất | Papers on the land
    help: "Giấy tờ cho thấy nguồn gốc và thời điểm bắt đầu sử dụng đất. | Papers that show how and when you came to use the land."
  site_record: Biên bản kiểm tra hiện trạng | Record of the site visit
  posting_record: Biên bản kết thúc niêm yết | Record of the posting
  tax_notice: Thông báo nghĩa vụ tài chính | Tax notice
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
  promised: {type: date, title: Ngày hẹn lại | New date}
  result_number: {type: string, title: Số văn bản | Number of the document}
  collected_by: {type: string, personal: true, title: Người nhận | Collected by}
  postal_code: {type: string, personal: true, title: Mã vận đơn bưu chính | Postal tracking code}
  fee_paid: {type: money, title: "Phí, lệ phí đã thu | Fee paid"}
timers:
  legal:
    title: Thời hạn cấp Giấy chứng nhận | Time limit for the certificate
    basis: ["Nghị định 101/2024/NĐ-CP; Nghị định 151/2025/NĐ-CP"]
    within:
      - {when: has(data.remote_area) && data.remote_area, within: 30 working days}
      - 20 working days
    starts: [check, print]
    stops: [supplement, collect, collect_refusal]
    paused_in: [posting, tax, payment]
    warn_at: [50%, 2 working days before]
open: {title: Nộp hồ sơ | File, by: [applicant, one_stop], needs: [application, "land_papers?", owner_name, "remote_area?"], to: arrived}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [record, collect, seal_refusal, collect_refusal], to: withdrawn}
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
    duty: "Kiểm tra nguồn gốc, hiện trạng, bản đồ | Check the origin, the site and the map"
    within:
      - {when: has(data.remote_area) && data.remote_area, within: 17 working days}
      - 7 working days
    transitions:
      request_supplement: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      post: {title: Niêm yết kết quả kiểm tra | Post what was found, needs: [site_record], issues: notice, to: posting}
  posting:
    national_status: 4
    owner: officer@kinh_te
    duty: "Niêm yết 15 ngày, nhận ý kiến | Keep it posted for 15 days, take objections"
    waits_for: date
    within: 15 days
    transitions:
      object: {title: Có ý kiến phản đối | Somebody objects, by: [officer@kinh_te, one_stop], needs: [reason]}
      posted: {title: Hết thời gian niêm yết | The posting is over, after: expiry, to: conclude}
  conclude:
    national_status: 4
    owner: head@kinh_te
    duty: "Xét ý kiến phản đối, kết luận đủ hay không đủ điều kiện | Weigh the objections, conclude"
    within: 3 working days
    transitions:
      eligible: {title: "Đủ điều kiện, gửi cơ quan thuế | Eligible, send to the tax office", needs: [posting_record], take_back: false, to: tax}
      propose_refusal: {title: Trình từ chối | Propose a refusal, needs: [posting_record, reason, "draft?"], to: sign_refusal}
      send_back: {title: Trả lại để kiểm tra thêm | Send back, needs: [reason], sends_back: true, at_most: 1, to: check}
  tax:
    national_status: 4
    owner: officer@kinh_te
    duty: Theo dõi thông báo của cơ quan thuế | Follow up the tax notice
    at: tax_office
    within: 5 working days
    warn_at: [1 working day after]
    transitions:
      assessed: {title: Có thông báo nghĩa vụ tài chính | The tax notice has come, needs: [tax_notice], issues: [notice, tax_notice], to: payment}
  payment:
    national_status: 6
    owner: one_stop
    duty: Theo dõi việc nộp tiền | Follow up the payment
    waits_for: applicant
    within: Hạn nộp ghi trong thông báo của cơ quan thuế | The tax notice gives the date to pay
    transitions:
      # The applicant pays the Treasury, and only hands in the proof of payment here. The next step must check that proof.
      paid: {title: Nộp chứng từ nộp tiền | Hand in the proof of payment, by: [applicant, one_stop], needs: [payment_proof], to: print}
      unpaid: {title: Không nộp tiền | Never paid, after: 1 year, issues: notice, to: lapsed}
  print:
    national_status: 4
    owner: officer@kinh_te
    duty: "Đối chiếu chứng từ nộp tiền, in Giấy chứng nhận | Check the proof of payment, print the certificate"
    within: 4 working days
    transitions:
      submit: {title: Trình ký | Submit for signature, needs: ["draft?"], to: sign}
      reject_proof: {title: Chứng từ chưa hợp lệ | The proof of payment is not valid, needs: [reason], issues: notice, sends_back: true, at_most: 2, to: payment}
  sign:
    national_status: 4
    owner: signer
    duty: Ký Giấy chứng nhận hoặc trả lại | Sign the certificate or send it back
    within: 3 working days
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], to: record}
      send_back: {needs: [reason], sends_back: true, to: print}
  record:
    national_status: 4
    owner: clerk
    duty: "Vào sổ, đóng dấu, chuyển Bộ phận Một cửa | Enter it in the book, stamp it, pass it to the one-stop desk"
    within: 1 working day
    transitions:
      recorded: {title: Đã vào sổ | Entered, needs: ["signed?", "result_number?"], issues: result, to: collect}
  collect:
    national_status: 9
    owner: one_stop
    duty: Trả Giấy chứng nhận | Hand the certificate over
    waits_for: applicant
    within: Người sử dụng đất đến nhận lúc nào cũng được | It may be collected at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, needs: ["collected_by?", "postal_code?", "fee_paid?"], to: certified}
      reissue: {title: Làm lại kết quả bị sai | Reissue a wrong result, needs: [reason], sends_back: true, to: print}
  sign_refusal:
    national_status: 4
    owner: signer
    duty: Ký văn bản từ chối hoặc trả lại | Sign the refusal or send it back
    within: 3 working days
    transitions:
      sign_refusal: {title: Ký văn bản từ chối | Sign the refusal, not_by: [propose_refusal], to: seal_refusal}
      send_back: {needs: [reason], sends_back: true, to: conclude}
  seal_refusal:
    national_status: 4
    owner: clerk
    duty: "Cấp số, đóng dấu văn bản từ chối | Number and seal the refusal"
    within: 1 working day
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
    duty: Theo dõi việc bổ sung hồ sơ | Follow up what is missing
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["application?", "land_papers?"], issues: receipt, to: check}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  certified: {title: Đã cấp Giấy chứng nhận | Certified, outcome: done, national_status: 10}
  declined: {title: Không tiếp nhận | Not received, outcome: refused, national_status: 3}
  refused: {title: Không đủ điều kiện | Not eligible, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung hoặc nộp tiền | Never supplied or paid, outcome: lapsed, national_status: 8}
