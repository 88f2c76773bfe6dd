# yaml-language-server: $schema=../procedure.schema.json
# The receipt phase of a Dutch environmental permit, written from a public event log of one anonymous municipality.
# Two strands run beside each other: the confirmation of receipt is checked, determined and sent by three desks, one after
# the other, and holds the case; meanwhile the case handler judges whether advice is needed and whether the clock must be
# stopped. Those judgements do not move the case while the confirmation is under way, so they are moves without `to`.
# Once the confirmation is out, what is left of the second strand holds the case.
language: 1
procedure: environmental-permit-receipt
version: 1
title: Tiếp nhận hồ sơ giấy phép môi trường (Hà Lan) | Receipt phase of an environmental permit (Netherlands)
legal:
  basis:
    - "Wet algemene bepalingen omgevingsrecht (Wabo): artikel 3.1 (bevestiging van ontvangst), artikel 3.9 (acht weken)"
    - "Algemene wet bestuursrecht: artikel 4:5 (aanvulling), artikel 4:15 (opschorting)"
  source: "J. Buijs (2014), Receipt phase of an environmental permit application process (WABO), CoSeLoG, doi 10.4121/uuid:a07386a5-7be3-4367-9535-70bc9e77dbe6"
  unverified:
    - "thứ tự các bước suy từ nhật ký, không từ văn bản"
    - tên các vai trò
    - "thời hạn từng bước nội bộ; bốn tuần để bổ sung"
    - điều khoản của luật Hà Lan
roles:
  handler: Người thụ lý | Case handler
  checker: Người kiểm tra | Checker
  authoriser: Người duyệt | Authoriser
  dispatch: Bộ phận in và gửi | Dispatch desk
  expert: Người góp ý nội bộ | Internal expert
data:
  deadline: {type: instant, by: office, title: Hạn quyết định đã ghi vào sổ | Deadline to decide as registered}
clocks:
  legal:
    title: Thời hạn quyết định | Time limit to decide
    basis: ["Wabo, artikel 3.9: acht weken, eenmaal te verlengen met zes weken"]
    within: until deadline
    warn_at: [5 days before]
open: {title: Ghi nhận hồ sơ đến | Record the receipt, by: handler, needs: [deadline], issues: receipt, to: check}
everywhere:
  judge_advice:
    title: Xét có cần ý kiến không | Judge whether advice is needed
    by: handler
    # Again only when something new has come in since.
    when: "count.decide_stop == 0 && count.judge_advice <= count.draft_advice_1 + count.draft_advice_2 + count.draft_advice_3 + count.draft_advice_4 + count.draft_advice_5 + count.receive_advice_1 + count.receive_advice_2 + count.receive_advice_3 + count.receive_advice_4"
    except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]
  draft_advice_1: {title: Góp ý nội bộ về mặt 1 | Draft internal advice on aspect 1, by: [expert, handler], when: "count.judge_advice > 0 && count.decide_stop == 0", except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  draft_advice_2: {title: Góp ý nội bộ về mặt 2 | Draft internal advice on aspect 2, by: [expert, handler], when: "count.judge_advice > 0 && count.decide_stop == 0", except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  draft_advice_3: {title: Góp ý nội bộ về mặt 3 | Draft internal advice on aspect 3, by: [expert, handler], when: "count.judge_advice > 0 && count.decide_stop == 0", except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  draft_advice_4: {title: Góp ý nội bộ về mặt 4 | Draft internal advice on aspect 4, by: [expert, handler], when: "count.judge_advice > 0 && count.decide_stop == 0", except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  draft_advice_5: {title: Góp ý nội bộ về mặt 5 | Draft internal advice on aspect 5, by: [expert, handler], when: "count.judge_advice > 0 && count.decide_stop == 0", except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  request_advice: {title: Hỏi ý kiến bên ngoài | Ask for external advice, by: handler, when: "count.judge_advice > 0 && count.decide_stop == 0", issues: notice, except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  receive_advice_1: {title: Nhận ý kiến của bên 1 | Receive the advice of party 1, by: handler, when: "count.request_advice > 0 && count.decide_stop == 0", except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  receive_advice_2: {title: Nhận ý kiến của bên 2 | Receive the advice of party 2, by: handler, when: "count.request_advice > 0 && count.decide_stop == 0", except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  receive_advice_3: {title: Nhận ý kiến của bên 3 | Receive the advice of party 3, by: handler, when: "count.request_advice > 0 && count.decide_stop == 0", except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  receive_advice_4: {title: Nhận ý kiến của bên 4 | Receive the advice of party 4, by: handler, when: "count.request_advice > 0 && count.decide_stop == 0", except: [advice, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]}
  decide_stop:
    title: Xét có phải dừng thời hạn không | Decide whether the clock must be stopped
    by: handler
    # Once, after the need for advice was judged, and not while an answer is still out.
    when: "count.judge_advice > 0 && count.decide_stop == 0 && count.request_advice <= count.receive_advice_1 + count.receive_advice_2 + count.receive_advice_3 + count.receive_advice_4"
    except: [advice, decide, assess, document_check, document_determine, document_print, report_check, report_determine, report_print, on_hold]
  prolong: {title: Gia hạn quyết định (một lần) | Prolong the time to decide (once), by: handler, needs: [reason, deadline], at_most: 1, issues: notice}
  withdraw: {title: Rút hồ sơ | Withdraw, by: [applicant, handler], to: withdrawn}
states:
  check:
    national_status: 4
    owner: checker
    duty: Kiểm tra giấy xác nhận tiếp nhận | Check the confirmation of receipt
    within: 1 working day
    moves:
      check_confirmation: {title: Đã kiểm tra giấy xác nhận | Confirmation checked, to: determine}
  determine:
    national_status: 4
    owner: authoriser
    duty: Duyệt giấy xác nhận hoặc để sửa lại | Determine the confirmation, or have it adjusted
    within: 1 working day
    moves:
      determine_confirmation: {title: Đã duyệt giấy xác nhận | Confirmation determined, to: send}
      adjust_confirmation: {title: Sửa giấy xác nhận | Adjust the confirmation, by: handler, sends_back: true, to: check}
  send:
    national_status: 4
    owner: dispatch
    duty: In và gửi giấy xác nhận | Print and send the confirmation
    within: 1 working day
    moves:
      send_confirmation:
        title: Đã in và gửi giấy xác nhận | Confirmation printed and sent
        issues: notice
        choose:
          - {when: count.decide_stop > 0, to: assess}
          - {when: count.judge_advice > 0, to: decide}
          - {to: advice}
      adjust_confirmation: {by: handler, sends_back: true, to: check}
  advice:
    national_status: 4
    owner: handler
    duty: Xét có cần ý kiến không | Judge whether advice is needed
    within: 3 working days
    moves:
      judge_advice: {by: handler, to: decide}
  decide:
    national_status: 4
    owner: handler
    duty: "Lấy ý kiến nếu cần, xét có phải dừng thời hạn không | Gather the advice, decide whether the clock must be stopped"
    within: 10 working days
    moves:
      decide_stop:
        by: handler
        choose:
          - {when: "count.request_advice > count.receive_advice_1 + count.receive_advice_2 + count.receive_advice_3 + count.receive_advice_4", refuse: Còn ý kiến bên ngoài chưa về | An external advice is still out}
          - {to: assess}
  assess:
    national_status: 4
    owner: handler
    duty: "Bắt đầu xem xét; hoặc soạn văn bản không cần giấy phép; hoặc soạn thông báo dừng thời hạn | Begin the examination, or draft the document that no permit is needed, or draft the report that the clock stops"
    within: 5 working days
    moves:
      take_up: {title: Bắt đầu xem xét | Begin the examination, to: taken_up}
      draft_document: {title: Soạn văn bản không cần giấy phép (X) | Draft document X (no permit needed), to: document_check}
      draft_report: {title: Soạn thông báo dừng thời hạn (Y) | Draft report Y (reasons to hold), to: report_check}
  document_check:
    national_status: 4
    owner: checker
    duty: Kiểm tra văn bản X | Check document X
    within: 1 working day
    moves:
      check_document: {title: Đã kiểm tra văn bản X | Document X checked, to: document_determine}
  document_determine:
    national_status: 4
    owner: authoriser
    duty: Duyệt văn bản X hoặc để sửa lại | Determine document X, or have it adjusted
    within: 1 working day
    moves:
      determine_document: {title: Đã duyệt văn bản X | Document X determined, to: document_print}
      adjust_document: {title: Sửa văn bản X | Adjust document X, by: handler, sends_back: true, to: document_check}
  document_print:
    national_status: 4
    owner: dispatch
    duty: In và gửi văn bản X | Print and send document X
    within: 1 working day
    moves:
      print_document: {title: Đã in văn bản X | Document X printed, issues: result, to: unlicensed}
  report_check:
    national_status: 4
    owner: checker
    duty: Kiểm tra thông báo Y | Check report Y
    within: 1 working day
    moves:
      check_report: {title: Đã kiểm tra thông báo Y | Report Y checked, to: report_determine}
  report_determine:
    national_status: 4
    owner: authoriser
    duty: Duyệt thông báo Y hoặc để sửa lại | Determine report Y, or have it adjusted
    within: 1 working day
    moves:
      determine_report: {title: Đã duyệt thông báo Y | Report Y determined, to: report_print}
      adjust_report: {title: Sửa thông báo Y | Adjust report Y, by: handler, sends_back: true, to: report_check}
  report_print:
    national_status: 4
    owner: dispatch
    duty: In và gửi thông báo Y | Print and send report Y
    within: 1 working day
    moves:
      print_report: {title: Đã in thông báo Y | Report Y printed, issues: notice, to: on_hold}
  on_hold:
    national_status: 5
    owner: handler
    duty: Theo dõi việc bổ sung hồ sơ | Follow up what the applicant must supply
    waits_for: applicant
    within: 4 weeks
    moves:
      supplied: {title: Đã bổ sung | Supplied, by: handler, needs: [deadline], to: assess}
      set_aside: {title: Không xem xét | Set aside, needs: [reason], issues: refusal, to: set_aside}
  taken_up: {title: Chuyển xem xét nội dung | Passed to the examination, outcome: done, national_status: 10}
  unlicensed: {title: Không cần giấy phép | No permit needed, outcome: done, national_status: 10}
  set_aside: {title: Không xem xét | Set aside, outcome: refused, national_status: 8}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn, national_status: 7}
