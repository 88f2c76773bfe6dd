# yaml-language-server: $schema=../../../../procedures/procedure.schema.json
# A permit in the simulated city. The procedure sets no limit on requests, returns, extensions or suspensions, so
# simulated officers can do what the law forbids. The indicators must then detect that misconduct.
language: 1
procedure: loose-permit
version: 1
title: Giấy phép theo quy trình lỏng | Permit under a loose procedure
legal:
  basis: [Quy trình của thành phố mô phỏng]
  unverified: [mọi thời hạn]
roles:
  one_stop: Bộ phận Một cửa | One-stop desk
  handler: Đơn vị thụ lý | Unit that handles the case
  department: Sở chuyên ngành | Provincial department
  reviewer: Đơn vị thẩm định | Reviewing unit
  signer: Lãnh đạo | Leader
  adviser: Cơ quan được hỏi ý kiến | Body that is asked
documents:
  application: Đơn đề nghị | Application
  land_title: Giấy tờ về đất | Proof of the right to the land
  drawings: Bản vẽ | Drawings
  undertaking: Bản cam kết | Undertaking
  question: Văn bản hỏi ý kiến | Letter with the question
  survey: Biên bản kiểm tra | Record of the survey
  draft: Dự thảo giấy phép | Draft permit
data:
  owner: {type: string, personal: true, title: Chủ đầu tư | Owner}
  floors: {type: integer, title: Số tầng | Floors}
  promised: {type: date, title: Ngày hẹn lại | New date}
timers:
  legal:
    title: Thời hạn cấp phép | Time limit for the permit
    basis: [Quy trình của thành phố mô phỏng]
    within: 12 working days
    starts: [receive]
    stops: [supplement, collect]
    warn_at: [50%, 2 working days before]
open: {title: Nộp hồ sơ | File, by: [applicant, one_stop], needs: [application, land_title, owner, floors], to: receive}
everywhere:
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [collect], to: withdrawn}
  suspend:
    title: Tạm dừng giải quyết | Suspend
    by: signer
    except: [receive, supplement, consult, collect]
    needs: [reason]
    suspends: Đến khi căn cứ tạm dừng không còn | Until the ground for it has gone
    issues: notice
states:
  receive:
    owner: one_stop
    duty: "Kiểm tra giấy tờ, tiếp nhận | Check the papers, receive the dossier"
    within: 4 working hours
    transitions:
      accept: {title: Tiếp nhận | Accept, issues: receipt, to: examine}
      decline: {title: Từ chối tiếp nhận | Decline, needs: [reason], issues: refusal, to: refused}
  examine:
    owner: handler
    duty: "Thẩm định, dự thảo giấy phép | Examine the dossier, draft the permit"
    within: 5 working days
    forward_to: [department]
    transitions:
      survey: {title: Kiểm tra thực địa | Survey the site, needs: [survey]}
      request_supplement: {title: Yêu cầu bổ sung | Ask for what is missing, needs: [reason, lacks], issues: supplement_request, to: supplement}
      ask: {title: Hỏi ý kiến | Ask for advice, needs: [question], to: consult}
      apologise: {title: Xin lỗi và hẹn lại | Apologise and give a new date, needs: [reason, promised], issues: apology}
      extend: {title: Gia hạn | Extend, needs: ["reason?"], extends: {legal: 4 working days, visit: 2 working days}, issues: notice}
      submit: {title: Trình thẩm định | Submit for review, needs: ["draft?"], to: review}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  review:
    owner: reviewer
    duty: "Xem xét, trình ký | Review, submit for signature"
    within: 1 working day
    transitions:
      approve: {title: Đồng ý | Approve, to: sign}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: examine}
  sign:
    owner: signer
    duty: Ký hoặc trả lại | Sign or send back
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, not_by: [submit], to: collect}
      redo: {title: Trả lại để sửa | Send back for correction, needs: [reason], sends_back: true, to: examine}
  collect:
    owner: one_stop
    duty: Trả giấy phép | Hand the permit over
    waits_for: applicant
    within: Chủ đầu tư đến nhận lúc nào cũng được | The owner may collect it at any time
    transitions:
      give_result: {title: Trả kết quả | Hand over, issues: result, to: granted}
  consult:
    owner: handler
    duty: Theo dõi ý kiến | Follow up the advice
    waits_for: child
    within: 3 working days
    opens:
      advice: {procedure: loose-advice, at: adviser, with: {question: question}}
    transitions:
      advised: {title: Đã có ý kiến | Advised, after: all children, to: examine}
  supplement:
    owner: one_stop
    duty: Theo dõi việc bổ sung | Follow up what is missing
    waits_for: applicant
    within: 30 days
    transitions:
      attach: {title: Nộp thêm giấy tờ | Attach papers, by: [applicant, one_stop], needs: ["land_title?", "drawings?", "undertaking?"]}
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: ["land_title?", "drawings?", "undertaking?"], to: receive}
      lapse: {title: Hết hạn bổ sung | Never supplied, after: expiry, issues: notice, to: lapsed}
  granted: {title: Đã cấp phép | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed}
