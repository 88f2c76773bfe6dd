# yaml-language-server: $schema=../procedure.schema.json
# Certified copy, due the same day. The officer who compared the copy with the original may not sign it.
# If the copy is signed while the applicant waits, the desk records who signed and hands it over in one action.
language: 1
procedure: certified-copy
version: 5
code: "2.000815"
title: Chứng thực bản sao từ bản chính | Certification of copies from the original
sector: Chứng thực | Certification
legal:
  basis: ["Nghị định 23/2015/NĐ-CP, hiệu lực 10/4/2015: Điều 7 (thời hạn), Điều 20 (thủ tục), Điều 21 (kéo dài)", "Nghị định 120/2025/NĐ-CP, hiệu lực 01/7/2025"]
  source: "Cổng Dịch vụ công quốc gia, thủ tục 2.000815"
  unverified: ["thời hạn từng bước nội bộ", "kéo dài hơn 2 ngày khi người yêu cầu đồng ý bằng văn bản"]
fee: "2.000 đồng/trang; từ trang thứ ba 1.000 đồng/trang; tối đa 200.000 đồng/bản | 2,000 VND a page; 1,000 from the third page; at most 200,000 a copy"
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  signer: Người ký chứng thực | Certifying signatory
  clerk: Văn thư | Registry clerk
documents:
  original: Bản chính giấy tờ | The original paper
  copy: Bản sao cần chứng thực | The copies to certify
  consent: Văn bản đồng ý hẹn lại của người yêu cầu | The requester's written consent to more time
  refusal_record: Biên bản về bản chính bị tẩy xóa hoặc giả mạo | Record of an erased or forged original
  signed: Văn bản đã ký | Signed document
data:
  requester: {type: string, personal: true, max: 100, title: Họ tên người yêu cầu | Name of the requester}
  copies: {type: integer, min: 1, title: Số bản sao | Number of copies}
  pages: {type: integer, min: 1, title: Số trang của bản chính | Pages of the original,
    help: "Nếu có nhiều bản chính, hãy để trống ô này và nhập tổng số phí. | For several originals, leave this empty and enter the total fee."}
  fee_due:
    type: money
    min: 0
    title: Phí phải nộp | Fee due
    computed: "min(200000, data.pages <= 2 ? data.pages * 2000 : data.pages * 1000 + 2000) * data.copies"
  signed_by: {type: string, personal: true, by: office, max: 100, title: Người đã ký chứng thực | Certified by}
  promised: {type: date, title: Ngày hẹn lại | New date}
  result_number: {type: string, title: Số văn bản | Number of the document}
  collected_by: {type: string, personal: true, title: Người nhận | Collected by}
  postal_code: {type: string, personal: true, title: Mã vận đơn bưu chính | Postal tracking code}
  fee_paid: {type: money, title: "Phí, lệ phí đã thu | Fee paid"}
timers:
  legal:
    title: Thời hạn chứng thực | Time limit for certification
    basis: ["Nghị định 23/2015/NĐ-CP, Điều 7"]
    within: same day cut-off 15:00
    starts: [compare]
    stops: [collect, collect_refusal]
open: {title: Tiếp nhận | Receive, by: one_stop, needs: [original, copy, requester, copies, "pages?", "fee_due?"], issues: receipt, to: compare}
everywhere:
  withdraw: {title: Rút yêu cầu | Withdraw, by: [applicant, one_stop], except: [stamp, collect, seal_refusal, collect_refusal], to: withdrawn}
  apologise: {title: "Xin lỗi, hẹn lại ngày trả | Apologise, give a new date", needs: [reason, promised], at_most: 1, issues: apology, except: [collect, collect_refusal]}
states:
  compare:
    national_status: 4
    owner: one_stop
    duty: "Đối chiếu bản sao với bản chính, tính phí, trình ký | Compare copies with the original, count the fee, submit for signature"
    within: 45 working minutes
    transitions:
      submit: {title: Trình ký | Submit for signature, needs: ["copy?"], to: sign}
      # The signature on paper is the legal act. The desk only records whose it is, and cannot overrule a signer.
      signed_on_paper:
        title: "Ghi nhận đã ký trên giấy, trả kết quả | Record the signature on paper, hand over"
        needs: [signed_by, "fee_paid?", "result_number?", "signed?", "collected_by?", "postal_code?"]
        issues: result
        choose:
          - {when: count.send_back == 0, to: done}
          - {refuse: Người ký đã trả lại hồ sơ nên phải trình ký lại | The signer has sent the case back and must be asked to sign again}
      propose_refusal: {title: Trình từ chối | Propose a refusal, needs: [reason, refusal_record], to: sign_refusal}
      more_time: {title: Hẹn lại theo thỏa thuận | Agree on more time, needs: [reason, consent], at_most: 1, extends: {legal: 2 working days, visit: 16 working hours}, issues: notice}
  sign:
    national_status: 4
    owner: signer
    duty: "Ký chứng thực, trả lại hoặc từ chối | Sign, send back or refuse"
    within: 45 working minutes
    transitions:
      sign: {title: Ký chứng thực | Sign, not_by: [submit], to: stamp}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, to: compare}
      refuse: {title: Từ chối chứng thực | Refuse to certify, needs: [reason], to: seal_refusal}
  stamp:
    national_status: 4
    owner: clerk
    duty: "Vào sổ, đóng dấu | Enter in the book, stamp"
    within: 15 working minutes
    transitions:
      stamped: {title: Đã đóng dấu | Stamped, needs: ["signed?", "result_number?"], issues: result, to: collect}
      stamp_and_give:
        title: Đã đóng dấu và trả kết quả | Stamped and handed over
        by: one_stop
        needs: ["fee_paid?", "result_number?", "signed?", "collected_by?", "postal_code?"]
        issues: result
        to: done
  collect:
    national_status: 9
    owner: one_stop
    duty: Trả kết quả cho người yêu cầu | Hand the result to the requester
    waits_for: applicant
    within: 1 year
    transitions:
      give_result: {title: Trả kết quả | Hand over, needs: ["collected_by?", "postal_code?", "fee_paid?"], to: done}
      reissue: {title: Làm lại kết quả bị sai | Reissue a wrong result, needs: [reason], sends_back: true, to: compare}
      uncollected: {title: Quá hạn không nhận | Never collected, after: expiry, to: lapsed}
  sign_refusal:
    national_status: 4
    owner: signer
    duty: Ký văn bản từ chối hoặc trả lại | Sign the refusal or send it back
    within: 45 working minutes
    transitions:
      sign_refusal: {title: Ký văn bản từ chối | Sign the refusal, not_by: [propose_refusal], to: seal_refusal}
      send_back: {needs: [reason], sends_back: true, to: compare}
  seal_refusal:
    national_status: 4
    owner: clerk
    duty: "Cấp số, đóng dấu văn bản từ chối | Number and seal the refusal"
    within: 15 working minutes
    transitions:
      seal_refusal: {title: Đã đóng dấu văn bản từ chối | Refusal sealed, needs: [reason, "signed?", "result_number?"], issues: refusal, to: collect_refusal}
      seal_and_give:
        title: Đã đóng dấu và trả văn bản từ chối | Refusal sealed and handed over
        by: one_stop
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
  done: {title: Đã trả kết quả | Done, outcome: done, national_status: 10}
  refused: {title: Từ chối chứng thực | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Lưu kết quả không nhận | Result not collected, outcome: lapsed, national_status: 8}
