# A procedure to start from. Edit the names, texts and limits, then check it with
#   motcua procedure lint NAME.yaml
# Texts are «Vietnamese | English»; quote a text that has a comma, colon or bracket.
language: 1                  # version of the file format
procedure: NAME
version: 1                   # raise it when the meaning changes
# code: "1.000000"           # code in the national database, in quotes
title: Tên thủ tục | Name of the procedure
legal:
  basis: ["Nghị định …, Điều …"]
  unverified: ["Mọi căn cứ và thời hạn trong tệp này"]   # remove what a jurist has confirmed
# fee: Không thu | None

roles:                       # who takes part; each district binds the roles to its own units
  one_stop: Bộ phận Một cửa | One-stop desk
  officer: Công chức chuyên môn | Responsible officer
  signer: Lãnh đạo | Signatory

documents:                   # papers that a move may need
  application: Đơn đề nghị | Application
  draft: Dự thảo kết quả | Draft result

data:                        # fields of the case; personal: the journal does not keep the value
  applicant_name: {type: string, personal: true, title: Họ tên người nộp | Name of the applicant}
  # Address, telephone and how the result is collected need no line: every receipt asks for them.

clocks:                      # time limits of the whole case
  legal:
    title: Thời hạn giải quyết | Time limit to resolve
    basis: ["Nghị định …, Điều …"]
    within: 5 working days   # days, weeks, months, years, working hours, same day cut-off 15:00 …
    stops: [collect]         # entering this state ends it
    paused_in: [supplement]  # waiting states only
    warn_at: [1 working day before]

# The move that opens a case.
open: {title: Tiếp nhận | Receive, by: one_stop, needs: [application, applicant_name], issues: receipt, to: check}

everywhere:                  # moves available in every open state, apart from those in except
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, one_stop], except: [collect], to: withdrawn}

states:
  check:                     # open: who holds the case (owner), what they must do (duty), by when (within), what comes next (moves)
    national_status: 4         # what the national portal shows, in every state or in none: 1 newly filed, 2 received,
                               # 3 not received, 4 being handled, 5 papers to be supplied, 6 payment due, 7 withdrawn,
                               # 8 handling stopped, 9 handled, 10 result handed over
    owner: officer
    duty: "Thẩm tra hồ sơ, dự thảo kết quả | Examine the dossier, draft the result"
    within: 2 working days
    moves:                   # without by: the holder; without to: the case stays
      submit: {title: Trình ký | Submit for signature, needs: [draft], to: sign}
      request_supplement: {title: Yêu cầu bổ sung | Request a supplement, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}

  supplement:                # waiting: waits_for says for whom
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
      sign: {title: Ký | Sign, not_by: [submit], to: collect}          # not the person who submitted it
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: check}   # a return must be marked

  collect:
    national_status: 9
    owner: one_stop
    duty: Trả kết quả | Hand over the result
    waits_for: applicant
    within: Người nộp đến nhận lúc nào cũng được | The applicant may collect at any time
    moves:
      give_result: {title: Trả kết quả | Hand over, issues: result, to: done}

  done: {title: Đã trả kết quả | Done, outcome: done, national_status: 10}   # final: title, outcome and national_status only
  refused: {title: Từ chối | Refused, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed, national_status: 8}
