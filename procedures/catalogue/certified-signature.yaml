# yaml-language-server: $schema=../procedure.schema.json
# Certified signature. The applicant signs in front of an officer, and gets the document back the same day.
# If it is certified while the applicant waits, the desk records who signed and hands it over in one action.
language: 1
procedure: certified-signature
version: 4
code: "2.000884"
title: "Chứng thực chữ ký trong giấy tờ, văn bản | Certification of a signature"
sector: Chứng thực | Certification
legal:
  basis:
    - "Nghị định 23/2015/NĐ-CP, hiệu lực 10/4/2015: Điều 7 (thời hạn), Điều 23 đến Điều 26 (chứng thực chữ ký)"
    - "Nghị định 120/2025/NĐ-CP, hiệu lực 01/7/2025"
  source: Cổng Dịch vụ công quốc gia, thủ tục 2.000884
  unverified: [thời hạn từng bước nội bộ, "mức phí 10.000 đồng/trường hợp", các sửa đổi năm 2026]
fee: 10.000 đồng/trường hợp | 10,000 VND each
roles:
  signer: Người ký chứng thực | Certifying signatory
  one_stop: Bộ phận Một cửa | One-stop desk
  clerk: Văn thư | Registry clerk
documents:
  paper:
    title: Giấy tờ sẽ ký | The paper to be signed
    help: "Không ký sẵn: phải ký trước mặt người chứng thực. | Do not sign it yet: you must sign in front of the certifying officer."
  draft: Dự thảo văn bản | Draft
  signed: Văn bản đã ký | Signed document
data:
  requester: {type: string, personal: true, max: 100, title: Họ tên người yêu cầu | Name of the requester}
  promised: {type: date, title: Ngày hẹn lại | New date}
  signed_by: {type: string, personal: true, by: office, max: 100, title: Người đã ký chứng thực | Certified by}
  result_number: {type: string, title: Số văn bản | Number of the document}
  collected_by: {type: string, personal: true, title: Người nhận | Collected by}
  postal_code: {type: string, personal: true, title: Mã vận đơn bưu chính | Postal tracking code}
  fee_paid: {type: money, title: "Phí, lệ phí đã thu | Fee paid"}
  is_part: {type: boolean, by: parent, title: Thuộc hồ sơ liên thông | Part of an interlinked case}
timers:
  legal:
    title: Thời hạn giải quyết | Time limit to resolve
    basis: ["Nghị định 23/2015/NĐ-CP, Điều 7"]
    within: same day cut-off 15:00
    starts: [witness]
    stops: [supplement, collect, collect_refusal]
open: {title: Tiếp nhận | Receive, by: [one_stop, parent], needs: [paper, requester, "is_part?"], issues: receipt, to: witness}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop, parent], except: [seal_refusal, collect, collect_refusal, stamp], to: withdrawn}
  apologise: {title: "Xin lỗi, hẹn lại ngày trả | Apologise, give a new date", needs: [reason, promised], at_most: 1, issues: apology, except: [supplement, collect, collect_refusal]}
states:
  # The officer refuses if the applicant is not of sound mind or has no valid ID, or if the document is a contract or unlawful (Điều 25).
  witness:
    title: Chứng kiến và trình ký | Witness and submit
    national_status: 4
    owner: one_stop
    duty: "Kiểm tra giấy tờ tùy thân, chứng kiến người yêu cầu ký | Check the identity, see the person sign"
    within: 45 working minutes
    transitions:
      submit: {title: Chứng kiến và trình ký | Witness and submit, needs: ["paper?"], to: sign}
      # The signature on paper is the legal act. The desk only records whose it is, and cannot overrule a signer.
      signed_on_paper:
        title: "Ghi nhận đã ký trên giấy, trả kết quả | Record the signature on paper, hand over"
        needs: [signed_by, "fee_paid?", "result_number?", "signed?", "collected_by?", "postal_code?"]
        issues: result
        choose:
          - {when: count.send_back == 0, to: done}
          - {refuse: Người ký đã trả lại hồ sơ nên phải trình ký lại | The signer has sent the case back and must be asked to sign again}
      request_supplement: {title: Yêu cầu bổ sung (một lần) | Ask for what is missing (once), needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      propose_refusal: {title: Trình từ chối | Propose a refusal, needs: [reason, "draft?"], to: sign_refusal}
  sign:
    title: Ký chứng thực | Certify
    national_status: 4
    owner: signer
    duty: "Ký chứng thực, trả lại hoặc từ chối | Certify it, send it back or refuse"
    within: 45 working minutes
    transitions:
      sign: {title: Ký chứng thực | Certify, not_by: [submit], to: stamp}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, to: witness}
      refuse: {title: Từ chối chứng thực | Refuse to certify, needs: [reason], to: seal_refusal}
  stamp:
    title: Đóng dấu | Stamp
    national_status: 4
    owner: clerk
    duty: "Vào sổ, đóng dấu | Enter it in the book, stamp it"
    within: 15 working minutes
    transitions:
      stamped: {title: Đóng dấu | Stamp, needs: ["signed?", "result_number?"], issues: result, choose: [{when: has(data.is_part), to: done}, {to: collect}]}
      stamp_and_give:
        title: Đã đóng dấu và trả kết quả | Stamped and handed over
        by: one_stop
        when: "!has(data.is_part)"
        needs: ["fee_paid?", "result_number?", "signed?", "collected_by?", "postal_code?"]
        issues: result
        to: done
  collect:
    national_status: 9
    owner: one_stop
    duty: "Thu phí, trả giấy tờ đã chứng thực | Take the fee, hand the paper over"
    waits_for: applicant
    within: Người nộp đến nhận lúc nào cũng được | It may be collected at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, needs: ["collected_by?", "postal_code?", "fee_paid?"], to: done}
      reissue: {title: Làm lại kết quả bị sai | Reissue a wrong result, needs: [reason], sends_back: true, to: witness}
  sign_refusal:
    national_status: 4
    owner: signer
    duty: Ký văn bản từ chối hoặc trả lại | Sign the refusal or send it back
    within: 45 working minutes
    transitions:
      sign_refusal: {title: Ký văn bản từ chối | Sign the refusal, not_by: [propose_refusal], to: seal_refusal}
      send_back: {needs: [reason], sends_back: true, to: witness}
  seal_refusal:
    national_status: 4
    owner: clerk
    duty: "Cấp số, đóng dấu văn bản từ chối | Number and seal the refusal"
    within: 15 working minutes
    transitions:
      seal_refusal: {title: Đã đóng dấu văn bản từ chối | Refusal sealed, needs: [reason, "signed?", "result_number?"], issues: refusal, choose: [{when: has(data.is_part), to: refused}, {to: collect_refusal}]}
      seal_and_give:
        title: Đã đóng dấu và trả văn bản từ chối | Refusal sealed and handed over
        by: one_stop
        when: "!has(data.is_part)"
        needs: [reason, "result_number?", "signed?", "collected_by?", "postal_code?"]
        issues: refusal
        to: refused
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
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["paper?"], issues: receipt, to: witness}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  done: {title: Đã trả kết quả | Done, outcome: done, national_status: 10}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed, national_status: 8}
