# yaml-language-server: $schema=../procedure.schema.json
# Certified copy: within the day, and never by the person who compared it.
language: 1
procedure: certified-copy
version: 1
code: "2.000815"
title: Chứng thực bản sao từ bản chính | Certification of copies from the original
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
data:
  requester: {type: string, personal: true, title: Họ tên người yêu cầu | Name of the requester}
  copies: {type: integer, title: Số bản sao | Number of copies}
clocks:
  legal:
    title: Thời hạn chứng thực | Time limit for certification
    basis: ["Nghị định 23/2015/NĐ-CP, Điều 7"]
    within: same day cut-off 15:00
    stops: [collect]
open: {title: Tiếp nhận | Receive, by: one_stop, needs: [original, copy, requester, copies], issues: receipt,
  choose: [{when: data.copies < 1, refuse: Số bản ít nhất là 1 | At least one copy must be asked for}, {to: compare}]}
everywhere:
  withdraw: {title: Rút yêu cầu | Withdraw, by: [applicant, one_stop], except: [stamp, collect], to: withdrawn}
states:
  compare:
    national_status: 4
    owner: one_stop
    duty: "Đối chiếu bản sao với bản chính, tính phí, trình ký | Compare copies with the original, count the fee, submit for signature"
    within: 45 working minutes
    moves:
      submit: {title: Trình ký | Submit for signature, to: sign}
      refuse: {title: Từ chối chứng thực | Refuse, needs: [reason, refusal_record], issues: refusal, to: refused}
      more_time: {title: Hẹn lại theo thỏa thuận | Agree on more time, needs: [reason, consent], at_most: 1, extends: {legal: 2 working days, visit: 16 working hours}, issues: notice}
  sign:
    national_status: 4
    owner: signer
    duty: Ký chứng thực hoặc trả lại | Sign or send back
    within: 45 working minutes
    moves:
      sign: {title: Ký chứng thực | Sign, not_by: [submit], to: stamp}
      send_back: {title: Trả lại để sửa | Send back, needs: [reason], sends_back: true, at_most: 2, to: compare}
  stamp:
    national_status: 4
    owner: clerk
    duty: "Vào sổ, đóng dấu | Enter in the book, stamp"
    within: 15 working minutes
    moves:
      stamped: {title: Đã đóng dấu | Stamped, to: collect}
  collect:
    national_status: 9
    owner: one_stop
    duty: Trả kết quả cho người yêu cầu | Hand the result to the requester
    waits_for: applicant
    within: 1 year
    moves:
      give_result: {title: Trả kết quả | Hand over, issues: result, to: done}
      uncollected: {title: Quá hạn không nhận | Never collected, after: expiry, to: lapsed}
  done: {title: Đã trả kết quả | Done, outcome: done, national_status: 10}
  refused: {title: Từ chối chứng thực | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Lưu kết quả không nhận | Result not collected, outcome: lapsed, national_status: 8}
