# yaml-language-server: $schema=../procedure.schema.json
# Permit for a single house. Other bodies are asked for opinions while the site is visited, and their silence counts as agreement.
# Their 12 days exceed the permit's 7 working days, and no law pauses the timer meanwhile. Warning C35 is therefore expected.
language: 1
procedure: house-construction-permit
version: 6
code: "1.013225"
title: Cấp giấy phép xây dựng nhà ở riêng lẻ | Construction permit for a single house
sector: Hoạt động xây dựng | Construction
legal:
  basis:
    - "Luật Xây dựng 2014, hiệu lực 01/01/2015, sửa đổi 2020: Điều 95, Điều 102 (cơ quan được hỏi có 12 ngày, không trả lời là đồng ý và phải chịu trách nhiệm)"
    - "Nghị quyết 66.18/2026 ngày 18/5/2026: 7 ngày làm việc đối với nhà ở riêng lẻ"
    - "Nghị định 175/2024/NĐ-CP; Nghị định 140/2025/NĐ-CP; Nghị định 144/2025/NĐ-CP; Nghị định 14/2026/NĐ-CP"
    - "Nghị định 309/2026/NĐ-CP, hiệu lực 05/8/2026: Điều 9 (tính từ khi nhận đủ hồ sơ, nêu mọi thiếu sót một lần)"
  source: Cổng Dịch vụ công quốc gia, thủ tục 1.013225, bản lưu ngày 18/7/2026
  unverified:
    - thời hạn từng bước nội bộ
    - "8 giờ làm việc để tiếp nhận hồ sơ trực tuyến"
    - "thời hạn tính lại từ đầu sau khi bổ sung"
    - "thời hạn vẫn tính khi lấy ý kiến, khi hướng dẫn"
    - thời hạn 90 ngày để bổ sung
    - "12 ngày để cho ý kiến, sau các lần sửa đổi Điều 102"
    - "cơ quan đã có văn bản không đồng ý mà im lặng khi được hỏi lại thì ý kiến không đồng ý vẫn còn giá trị"
fee: Theo nghị quyết của Hội đồng nhân dân cấp tỉnh | Set by the provincial council
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  officer@kinh_te: Chuyên viên Phòng Kinh tế | Officer of the economic division
  head@kinh_te: Lãnh đạo Phòng Kinh tế | Head of the economic division
  signer: Lãnh đạo Ủy ban nhân dân | Leader of the People's Committee
  clerk: Văn thư | Registry clerk
  fire_police: Cảnh sát phòng cháy và chữa cháy | Fire police
  infrastructure: Đơn vị quản lý hạ tầng | Owner of the infrastructure
documents:
  application:
    title: Đơn đề nghị cấp giấy phép xây dựng | Application
    help: "Điền theo mẫu, ký tên, rồi chụp hoặc quét đủ các trang. | Fill in the prescribed form, sign it, and photograph or scan every page."
  land_title:
    title: Giấy tờ chứng minh quyền sử dụng đất | Proof of the right to use the land
    help: "Ví dụ giấy chứng nhận quyền sử dụng đất, đủ các trang. | For example the land-use certificate, with all its pages."
  drawings:
    title: Bản vẽ thiết kế xây dựng | Construction drawings
    help: "Mặt bằng trên lô đất, mặt bằng các tầng, mặt đứng, mặt cắt, móng và sơ đồ đấu nối điện, nước. | The site plan, floor plans, elevations, sections, foundations, and the connections for power and water."
    max_size: 50 MB
  neighbour_undertaking:
    title: Cam kết bảo đảm an toàn công trình liền kề | Undertaking for the neighbouring buildings
    help: "Chỉ cần khi nhà xây sát công trình khác. | Only needed if the house will adjoin another building."
  site_record: Biên bản kiểm tra thực địa | Record of the site visit
  guidance: Văn bản hướng dẫn hoàn thiện hồ sơ | Written guidance
  draft: Dự thảo văn bản | Draft
  signed: Văn bản đã ký | Signed document
data:
  owner_name: {type: string, personal: true, max: 100, title: Họ tên chủ đầu tư | Owner,
    help: "Ghi đầy đủ, có dấu, đúng như trên thẻ căn cước. | In full and with accents, as on the identity card."}
  floors: {type: integer, min: 1, max: 100, title: Số tầng | Floors,
    help: "Số tầng theo bản vẽ, kể cả tầng trệt. | As in the drawings, counting the ground floor."}
  near_infrastructure: {type: boolean, title: Ảnh hưởng hạ tầng kỹ thuật | Touches public infrastructure}
  promised: {type: date, title: Ngày hẹn lại | New date}
  result_number: {type: string, title: Số văn bản | Number of the document}
  collected_by: {type: string, personal: true, title: Người nhận | Collected by}
  postal_code: {type: string, personal: true, title: Mã vận đơn bưu chính | Postal tracking code}
  fee_paid: {type: money, title: "Phí, lệ phí đã thu | Fee paid"}
timers:
  legal:
    title: Thời hạn cấp giấy phép | Time limit for the permit
    basis: ["Nghị quyết 66.18/2026"]
    within: 7 working days
    starts: [check, review]
    stops: [supplement, collect, collect_refusal]
    warn_at: [50%, 1 working day before]
open: {title: Nộp hồ sơ | File, by: [applicant, one_stop], needs: [application, land_title, drawings, "neighbour_undertaking?", owner_name, floors], to: arrived}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [stamp, collect, seal_refusal, collect_refusal], to: withdrawn}
  apologise: {title: "Xin lỗi, hẹn lại ngày trả | Apologise, give a new date", needs: [reason, promised], at_most: 1, issues: apology, except: [arrived, supplement, collect, collect_refusal]}
states:
  arrived:
    national_status: 1
    owner: one_stop
    duty: "Kiểm tra, tiếp nhận hoặc yêu cầu bổ sung | Check it, receive it or ask for what is missing"
    within: 8 working hours
    transitions:
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: check}
      request_supplement: {title: Yêu cầu bổ sung (một lần) | Ask for what is missing (once), needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      decline: {title: Không tiếp nhận | Decline, needs: [reason], issues: refusal, to: declined}
  check:
    national_status: 4
    owner: officer@kinh_te
    duty: "Thẩm định hồ sơ, định ngày kiểm tra thực địa | Appraise the dossier, fix the site visit"
    within: 3 working days
    transitions:
      checked: {title: Hồ sơ đạt | The dossier is in order, needs: [near_infrastructure], to: inspect}
      request_supplement: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      guide: {title: Hướng dẫn hoàn thiện bằng văn bản | Give written guidance, when: count.request_supplement > 0, needs: [guidance], at_most: 1, issues: [notice, guidance]}
      complete: {title: Nộp theo hướng dẫn | Complete after the guidance, by: [applicant, one_stop], when: count.guide > 0, needs: [drawings]}
      propose_refusal: {title: Trình từ chối | Propose a refusal, needs: [reason, "draft?"], to: sign_refusal}
  inspect:
    national_status: 4
    owner: officer@kinh_te
    duty: "Kiểm tra thực địa, lập biên bản | Visit the site, write the record"
    within: 1 working day
    opens:
      fire: {at: fire_police, within: 12 days, silence: agrees, when: data.floors > 6, with: {question: application, drawings: drawings, owner_name: owner_name, floors: floors, near_infrastructure: near_infrastructure}}
      network: {at: infrastructure, within: 12 days, silence: agrees, when: data.near_infrastructure, with: {question: application, drawings: drawings, owner_name: owner_name, floors: floors, near_infrastructure: near_infrastructure}}
    transitions:
      request_supplement: {needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      inspected: {title: Xong kiểm tra thực địa | Site inspected, needs: [site_record], to: consult}
  consult:
    national_status: 4
    owner: officer@kinh_te
    duty: Theo dõi ý kiến cơ quan được hỏi | Follow up the bodies that were asked
    waits_for: child
    within: 12 days
    transitions:
      answered: {title: Đủ ý kiến hoặc hết hạn | All have answered or are out of time, after: all children, to: review}
  review:
    national_status: 4
    owner: head@kinh_te
    duty: "Xem xét, trình ký cấp hoặc từ chối | Review, submit a permit or a refusal for signature"
    within: 1 working day
    transitions:
      submit:
        title: Trình ký | Submit for signature
        needs: ["draft?"]
        choose:
          - {when: "'refused' in outcomes", refuse: Có cơ quan không đồng ý nên không thể đề xuất cấp | A body objected so granting cannot be proposed}
          - {to: sign}
      propose_refusal: {needs: [reason, "draft?"], to: sign_refusal}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: check}
  sign:
    national_status: 4
    owner: signer
    duty: "Ký kết quả hoặc trả lại | Sign the result or send it back"
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, not_by: [checked, inspected, submit], to: stamp}
      send_back: {needs: [reason], sends_back: true, to: review}
  stamp:
    national_status: 4
    owner: clerk
    duty: "Đóng dấu bản vẽ, chuyển Bộ phận Một cửa | Stamp the drawings, pass to the one-stop desk"
    within: 4 working hours
    transitions:
      stamped: {title: Đã đóng dấu | Stamped, needs: ["signed?", "result_number?"], issues: result, to: collect}
  collect:
    national_status: 9
    owner: one_stop
    duty: Trả giấy phép | Hand the permit over
    waits_for: applicant
    within: Chủ đầu tư đến nhận lúc nào cũng được | The owner may collect it at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, needs: ["collected_by?", "postal_code?", "fee_paid?"], to: granted}
      reissue: {title: Làm lại kết quả bị sai | Reissue a wrong result, needs: [reason], sends_back: true, to: review}
  sign_refusal:
    national_status: 4
    owner: signer
    duty: Ký văn bản từ chối hoặc trả lại | Sign the refusal or send it back
    within: 1 working day
    transitions:
      sign_refusal: {title: Ký văn bản từ chối | Sign the refusal, not_by: [checked, inspected, propose_refusal], to: seal_refusal}
      send_back: {needs: [reason], sends_back: true, to: check}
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
    duty: Theo dõi việc bổ sung hồ sơ | Follow up what is missing
    waits_for: applicant
    within: 90 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["application?", "land_title?", "drawings?", "neighbour_undertaking?"], issues: receipt, to: check}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  granted: {title: Đã cấp giấy phép | Permit granted, outcome: done, national_status: 10}
  declined: {title: Không tiếp nhận | Not received, outcome: refused, national_status: 3}
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút hồ sơ | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed, national_status: 8}
