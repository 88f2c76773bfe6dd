# Một thủ tục để bắt đầu. Sửa tên, lời, thời hạn; kiểm tra bằng
#   motcua procedure lint NAME.yaml
# Lời viết «tiếng Việt | tiếng Anh»; có dấu phẩy, hai chấm hay ngoặc thì đặt trong ngoặc kép.
language: 1                  # phiên bản ngôn ngữ
procedure: NAME
version: 1                   # nội dung đổi thì tăng
# code: "1.000000"           # mã trong cơ sở dữ liệu quốc gia, trong ngoặc kép
title: Tên thủ tục | Name of the procedure
legal:
  basis: ["Nghị định …, Điều …"]
  unverified: ["Mọi căn cứ và thời hạn trong tệp này"]   # bỏ dần khi đã có luật gia xác nhận
# fee: Không thu | None

roles:                       # ai tham gia; mỗi địa phương gắn với đơn vị của mình
  one_stop: Bộ phận Một cửa | One-stop desk
  officer: Công chức chuyên môn | Responsible officer
  signer: Lãnh đạo | Signatory

documents:                   # giấy tờ mà một bước có thể cần
  application: Đơn đề nghị | Application
  draft: Dự thảo kết quả | Draft result

data:                        # dữ kiện; personal: nhật ký không giữ giá trị
  applicant_name: {type: string, personal: true, title: Họ tên người nộp | Name of the applicant}
  # Địa chỉ, điện thoại, cách nhận kết quả không cần khai: giấy tiếp nhận nào cũng hỏi.

clocks:                      # thời hạn của cả hồ sơ
  legal:
    title: Thời hạn giải quyết | Time limit to resolve
    basis: ["Nghị định …, Điều …"]
    within: 5 working days   # days, weeks, months, years, working hours, same day cut-off 15:00 …
    stops: [collect]         # vào trạng thái này thì dừng
    paused_in: [supplement]  # chỉ trạng thái chờ
    warn_at: [1 working day before]

# Bước tiếp nhận hồ sơ, vào trạng thái đầu tiên.
open: {title: Tiếp nhận | Receive, by: one_stop, needs: [application, applicant_name], issues: receipt, to: check}

everywhere:                  # có ở mọi trạng thái đang mở, trừ except
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [collect], to: withdrawn}

states:
  check:                     # đang mở: ai giữ (owner), việc phải làm (duty), hạn nào (within), đi đâu (moves)
    national_status: 4         # mã trên Cổng Dịch vụ công quốc gia, ở mọi trạng thái hoặc không ở đâu: 1 mới đăng ký,
                               # 2 được tiếp nhận, 3 không được tiếp nhận, 4 đang xử lý, 5 yêu cầu bổ sung, 6 nộp phí,
                               # 7 công dân rút, 8 dừng xử lý, 9 đã xử lý xong, 10 đã trả kết quả
    owner: officer
    duty: "Thẩm tra hồ sơ, dự thảo kết quả | Examine the dossier, draft the result"
    within: 2 working days
    moves:                   # không ghi by: người đang giữ làm; không ghi to: ở nguyên
      submit: {title: Trình ký | Submit for signature, needs: [draft], to: sign}
      request_supplement: {title: Yêu cầu bổ sung | Request a supplement, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}

  supplement:                # chờ: waits_for nói chờ ai
    national_status: 5
    owner: one_stop
    duty: Theo dõi việc bổ sung | Follow up the supplement
    waits_for: applicant
    within: 30 days
    moves:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: [application], to: check}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}

  sign:
    national_status: 4
    owner: signer
    duty: Ký hoặc trả lại | Sign or send back
    within: 1 working day
    moves:
      sign: {title: Ký | Sign, not_by: [submit], to: collect}          # không phải người đã trình
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: check}   # trả lại phải đánh dấu

  collect:
    national_status: 9
    owner: one_stop
    duty: Trả kết quả | Hand over the result
    waits_for: applicant
    within: Người nộp đến nhận lúc nào cũng được | The applicant may collect at any time
    moves:
      give_result: {title: Trả kết quả | Hand over, issues: result, to: done}

  done: {title: Đã trả kết quả | Done, outcome: done, national_status: 10}   # kết thúc: chỉ có title, outcome và national_status
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed, national_status: 8}
