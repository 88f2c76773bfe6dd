package upgrade

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
)

// fleetLicence has a list of records and a list of offices, with a request for each item. Its fee can be paid at receipt.
const fleetLicence = `language: 1
procedure: fleet-licence
version: 1
title: Đăng ký đội thuyền | Licence for a fleet
legal: {basis: [Quy chế cảng]}
fee: 1,000 VND a metre
roles:
  one_stop: Một cửa | One-stop desk
  pilot: Hoa tiêu | Pilot
data:
  boats:
    type: list
    title: Thuyền | Boats
    min: 1
    of:
      mark: {type: string, personal: false, title: Số hiệu | Mark}
      metres: {type: integer, min: 1, title: Chiều dài | Length}
      skipper: {type: string, personal: true, optional: true, title: Thuyền trưởng | Skipper}
      defects: {type: integer, by: office, title: Số lỗi | Defects}
  offices: {type: list, title: Nơi hỏi ý kiến | Offices to ask, of: {type: enum, values: {pilot: Hoa tiêu | Pilot}}}
  fee_due: {type: money, title: Phí | Fee, computed: "sum(data.boats.map(b, b.metres * 1000))"}
  fee_paid: {type: money, title: Đã nộp | Fee paid}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế cảng], within: 15 working days}
open: {title: Nộp | File, by: one_stop, needs: [boats, offices, "fee_paid?"], to: survey}
everywhere:
  amend: {title: Sửa danh sách | Change the boats, by: one_stop, needs: [boats]}
states:
  survey:
    owner: one_stop
    duty: Chờ kiểm tra | Await the surveys
    waits_for: child
    within: 10 working days
    opens:
      survey: {for_each: boats, procedure: boat-survey, at: pilot, with: {subject: item.mark}, returns: {item.defects: found}}
      opinion: {for_each: offices, at: item, within: 5 working days}
    transitions:
      answered: {title: Đủ trả lời | Answered, after: all children, to: decide}
  decide:
    owner: one_stop
    duty: Quyết định | Decide
    within: 3 working days
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: granted}
      decline: {title: Từ chối | Decline, needs: [reason], issues: refusal, to: declined}
  granted: {title: Đã cấp | Granted, outcome: done}
  declined: {title: Đã từ chối | Declined, outcome: refused}
`

const boatSurvey = `language: 1
procedure: boat-survey
version: 1
title: Kiểm tra thuyền | Survey of a boat
legal: {basis: [Quy chế cảng]}
roles: {pilot: Hoa tiêu | Pilot}
data:
  subject: {type: string, title: Số hiệu | Mark}
  found: {type: integer, min: 0, title: Số lỗi | Defects}
open: {title: Đề nghị | Ask, by: parent, needs: [subject], to: visit}
states:
  visit:
    owner: pilot
    duty: Kiểm tra | Survey the boat
    within: 5 working days
    transitions:
      pass: {title: Đạt | Pass, needs: [found], to: passed}
      fail: {title: Không đạt | Fail, needs: [found, reason], to: failed}
      recall: {title: Thu hồi | Recall, by: parent, to: recalled}
  passed: {title: Đạt | Passed, outcome: done}
  failed: {title: Không đạt | Failed, outcome: refused}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled}
`

// fleetFee is the fee for the 30 metres of the first two boats.
const fleetFee = 30000

// fileFleet receives two boats with their fee. The first passes its survey. The second fails, and is replaced by a third.
// That leaves three requests open: the pilots' opinion, the third boat's survey, and the follow-up on the second.
func (g generator) fileFleet() {
	const name = "harbour/fleet"
	boats := []values{{"mark": "HP-1", "metres": 10, "skipper": "Lý Văn Sóng"}, {"mark": "HP-2", "metres": 20}}
	input := values{"boats": boats, "offices": []string{"pilot"}, "fee_paid": fleetFee}
	g.openCase(name, "sa", engine.Opening{Procedure: "fleet-licence"}, input)
	g.nameRequests(name, "survey.1", "survey.2", "opinion.1")
	g.do("harbour/survey.1", "dao", "pass", values{"found": 1})
	g.do("harbour/survey.2", "dao", "fail", values{"found": 4, "reason": "The hull leaks"})
	g.wait(time.Minute)

	g.do(name, "sa", "amend", values{"boats": []values{{"n": 1}, {"mark": "HP-3", "metres": 25}}})
	g.nameRequests(name, "survey.2", "survey.3")
}

// nameRequests names the latest request of each of the given names, as in "harbour/survey.1".
func (g generator) nameRequests(parent string, requests ...string) {
	g.wait(time.Minute)
	for _, child := range g.read(g.t, parent).Children {
		if slices.Contains(requests, child.Name) {
			g.want.Cases["harbour/"+child.Name] = child.Number
		}
	}
}

// fleetTransitions answers the open requests of the fleet, and grants its licence.
var fleetTransitions = []transition{
	{Case: "harbour/opinion.1", Officer: "dao", Event: "agree"},
	{Case: "harbour/survey.2", Officer: "dao", Event: "agree"},
	{Case: "harbour/survey.3", Officer: "dao", Event: "pass", Values: values{"found": "0"}},
	{Case: "harbour/fleet", Officer: "sa", Event: "grant"},
}
