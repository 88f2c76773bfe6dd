language: 1
procedure: house-construction-permit
version: 1
code: "1.013225"
title: Cấp giấy phép xây dựng mới đối với nhà ở riêng lẻ | Building permit for a detached house
legal:
  basis: ["Luật Xây dựng 2014 (sửa đổi 2020): Điều 95, Điều 102"]
  unverified: [20 ngày hay 15 ngày đối với nhà ở riêng lẻ, thời hạn từng bước nội bộ, mã thủ tục]
fee: Theo nghị quyết của Hội đồng nhân dân cấp tỉnh | Set by the provincial council
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  appraiser: Cơ quan quản lý xây dựng | Construction office
  signer: Lãnh đạo Uỷ ban nhân dân | Leader of the People's Committee
  fire_police: Cảnh sát phòng cháy và chữa cháy | Fire police
documents:
  application: Đơn đề nghị cấp giấy phép xây dựng | Application
  land_title: Giấy tờ chứng minh quyền sử dụng đất | Proof of land-use right
  drawings: Bản vẽ thiết kế xây dựng | Construction drawings
  site_record: Biên bản kiểm tra thực địa | Site inspection record
  draft_result: Dự thảo giấy phép hoặc văn bản từ chối | Draft permit or refusal
data:
  owner_name: {type: string, personal: true, title: Họ tên chủ đầu tư | Owner}
  floors: {type: integer, title: Số tầng | Floors}
  proposal: {type: enum, values: [grant, refuse], title: Đề xuất | Proposal}
timers:
  legal:
    title: Thời hạn cấp giấy phép | Time limit for the permit
    basis: ["Luật Xây dựng 2014 (sửa đổi 2020), Điều 102 khoản 1"]
    within: 20 days
    starts: [check]
    stops: [collect]
    paused_in: [supplement]
    warn_at: [50%, 3 days before]
open: {title: Nộp hồ sơ | Submit, by: [applicant, one_stop], needs: [application, land_title, drawings, owner_name, floors], to: reception}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [collect], to: withdrawn}
states:
  reception:
    owner: one_stop
    duty: "Kiểm tra thành phần hồ sơ, cấp giấy tiếp nhận | Check that the dossier is complete, give a receipt"
    within: 4 working hours
    transitions:
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: check}
      decline: {title: Từ chối tiếp nhận | Decline, needs: [reason], issues: refusal, to: refused}
  check:
    owner: appraiser
    duty: "Kiểm tra hồ sơ, kiểm tra thực địa | Check the dossier, inspect the site"
    within: 4 days
    transitions:
      request_supplement: {title: Yêu cầu bổ sung (một lần) | Request supplement (once), needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      inspected:
        title: Xong kiểm tra thực địa | Site inspected
        needs: [site_record]
        choose:
          - {when: "data.floors > 6", to: consult}
          - {to: draft}
  supplement:
    owner: one_stop
    duty: Theo dõi việc bổ sung hồ sơ | Follow up the supplement
    waits_for: applicant
    within: 90 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: [drawings, "land_title?"], to: check}
      lapse: {title: Hết hạn bổ sung | Supplement never came, after: expiry, issues: notice, to: lapsed}
  consult:
    owner: appraiser
    duty: Theo dõi ý kiến cơ quan liên quan | Follow up the consulted agencies
    waits_for: child
    within: 12 days
    opens:
      fire: {procedure: consultation, at: fire_police, with: {question: application, drawings: drawings}}
    transitions:
      answered: {title: Đủ ý kiến | All answers in, after: all children, to: draft}
  draft:
    owner: appraiser
    duty: "Dự thảo kết quả, trình ký | Draft the result, submit for signature"
    within: 2 days
    transitions:
      submit:
        title: Trình ký | Submit for signature
        needs: [draft_result, proposal]
        choose:
          - {when: "data.proposal == 'grant' && 'refused' in outcomes", refuse: Có cơ quan không đồng ý nên không thể đề xuất cấp | An agency objected so granting cannot be proposed}
          - {to: sign}
  sign:
    owner: signer
    duty: "Ký kết quả hoặc trả lại dự thảo | Sign the result or send the draft back"
    within: 2 days
    transitions:
      sign:
        title: Ký | Sign
        not_by: [inspected, submit]
        choose:
          - {when: "data.proposal == 'grant'", to: collect}
          - {needs: [reason], issues: refusal, to: refused}
      send_back: {title: Trả lại dự thảo | Send the draft back, needs: [reason], sends_back: true, to: draft}
  collect:
    owner: one_stop
    duty: "Thu phí, trả giấy phép | Take the fee, hand over the permit"
    waits_for: applicant
    within: Chủ đầu tư đến nhận lúc nào cũng được | The owner may collect at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, issues: result, to: granted}
  granted: {title: Đã cấp giấy phép | Permit granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút hồ sơ | Withdrawn, outcome: withdrawn}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed}
