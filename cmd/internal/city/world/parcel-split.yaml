# A procedure for the demos. The provincial land office does its middle steps. The steps and time limits are invented.
language: 1
procedure: parcel-split
version: 1
title: Tách thửa đất | Division of a parcel of land
sector: Đất đai | Land
legal: {basis: [Quy trình mẫu]}
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  officer@kinh_te: Chuyên viên Phòng Kinh tế | Officer of the economic division
  signer: Chủ tịch Ủy ban nhân dân | Chairman of the People's Committee
  land_office: Văn phòng đăng ký đất đai tỉnh | Provincial land office
data:
  owner_name: {type: string, personal: true, title: Họ tên người sử dụng đất | Name of the land user}
timers:
  legal:
    title: Thời hạn tách thửa | Time limit for the division
    basis: [Quy trình mẫu]
    within: 12 working days
    starts: [prepare]
    stops: [collect]
    paused_in: [payment]
open: {title: Tiếp nhận | Receive, by: one_stop, needs: [owner_name], issues: receipt, to: prepare}
states:
  prepare:
    owner: officer@kinh_te
    duty: Lập hồ sơ tách thửa | Prepare the file
    within: 4 working days
    transitions:
      send: {title: Chuyển Văn phòng đăng ký đất đai | Send to the land office, to: register}
  register:
    at: land_office
    owner: officer@kinh_te
    duty: Thẩm định và chỉnh lý bản đồ | Appraise it and amend the map
    within: 16 working hours
    steps:
      appraise: {owner: officer, within: 12 working hours, duty: Thẩm định bản vẽ | Check the drawing}
      approve: {owner: head, within: 4 working hours, duty: Duyệt bản đồ | Approve the map}
    transitions:
      registered: {title: Đã chỉnh lý bản đồ | The map is amended, to: payment}
      return_case: {title: Trả hồ sơ | Return the file, needs: [reason], sends_back: true, to: prepare}
  payment:
    owner: one_stop
    duty: Theo dõi việc nộp lệ phí | Follow up the payment of the fee
    waits_for: applicant
    within: Người sử dụng đất nộp lúc nào cũng được | It may be paid at any time
    transitions:
      paid: {title: Đã nộp lệ phí | Paid, by: [applicant, one_stop], to: sign}
  sign:
    owner: signer
    duty: Ký Giấy chứng nhận | Sign the certificates
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, issues: result, to: collect}
  collect:
    owner: one_stop
    duty: Trả Giấy chứng nhận | Hand the certificates over
    waits_for: applicant
    within: Người sử dụng đất đến nhận lúc nào cũng được | They may be collected at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, to: divided}
  divided: {title: Đã tách thửa | Divided, outcome: done}
