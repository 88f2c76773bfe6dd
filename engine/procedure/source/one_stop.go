//i18n:keep stored: these texts become part of definitions, whose wording is hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// oneStop names the template of this file: the one-stop mechanism, as motcua 0.1.0 had it.
//
// Stores keep short files as they were written and expand them whenever they read them, so
// nothing here may ever change what a file expands to, not even a title. A better template
// gets a new number.
const oneStop = "one-stop-1"

// The names that the template uses.
const (
	deskRole        = "one_stop"
	officerRole     = "officer"
	legalClock      = "legal"
	arrivedState    = "arrived"
	supplementState = "supplement"
	collectState    = "collect"
)

var (
	templateNames = []string{legalClock, arrivedState, supplementState, collectState, "done", "declined", "refused", "withdrawn", "lapsed"}

	templateEvents = []string{"accept", "decline", "request_supplement", "supplied", "lapse", "refuse", "send_back", "give_result", "withdraw", "apologise"}

	standardRoles = []procedure.Named{
		{Name: deskRole, Title: i18n.Text{VI: "Bộ phận Một cửa", EN: "One-stop desk"}},
		{Name: officerRole, Title: i18n.Text{VI: "Công chức chuyên môn", EN: "Responsible officer"}},
		{Name: "head", Title: i18n.Text{VI: "Lãnh đạo phòng", EN: "Head of the division"}},
		{Name: "signer", Title: i18n.Text{VI: "Lãnh đạo", EN: "Signatory"}},
		{Name: "clerk", Title: i18n.Text{VI: "Văn thư", EN: "Registry clerk"}},
		{Name: "agency", Title: i18n.Text{VI: "Cơ quan phối hợp", EN: "Consulted agency"}},
	}

	deskOrApplicant = []string{procedure.ByApplicant, deskRole}
	needsReason     = []procedure.Need{{Name: procedure.NeedReason}}
)

// expand completes s.def from the steps and the template.
func (s *shortForm) expand() {
	s.addDeclarations()
	last := s.takeHandOver()
	examiner := s.examiner()
	s.addOpening()
	s.addSteps(examiner)
	s.addEndings(last, examiner)
	s.addClock(examiner)
	s.addEverywhere()
	resolveShared(s.def)
}

// addDeclarations adds the standard roles that are in use and the field of the apology, and
// decides what the opening needs. A file without papers or fields gets an optional one of each.
func (s *shortForm) addDeclarations() {
	d := s.def
	for _, role := range standardRoles {
		used := role.Name == deskRole || slices.ContainsFunc(s.steps, func(x step) bool { return x.state.Owner == role.Name })
		if used && !slices.ContainsFunc(d.Roles, func(r procedure.Named) bool { return r.Name == role.Name }) {
			d.Roles = append(d.Roles, role)
		}
	}
	if s.needs == nil {
		need := func(name string) {
			if !slices.ContainsFunc(s.steps, func(x step) bool { return hasNeed(x.move.Needs, name) }) {
				s.needs = append(s.needs, procedure.Need{Name: name})
			}
		}
		for _, p := range d.Documents {
			need(p.Name)
		}
		for _, f := range d.Data {
			need(f.Name)
		}
	}
	optional := func(name string) {
		if !hasNeed(s.needs, name) {
			s.needs = append(s.needs, procedure.Need{Name: name, Optional: true})
		}
	}
	if len(d.Documents) == 0 {
		d.Documents = []procedure.Document{{Name: "application", Title: i18n.Text{VI: "Hồ sơ đề nghị", EN: "Application"}}}
		optional("application")
	}
	if len(d.Data) == 0 {
		d.Data = []procedure.Field{{Name: "applicant_name", Type: procedure.String, Personal: true,
			Title: i18n.Text{VI: "Họ tên người nộp", EN: "Name of the applicant"}}}
		optional("applicant_name")
	}
	d.Data = append(d.Data, procedure.Field{Name: "promised", Type: procedure.Date, Title: i18n.Text{VI: "Ngày hẹn lại", EN: "New date"}})
}

func hasNeed(needs []procedure.Need, name string) bool {
	return slices.ContainsFunc(needs, func(n procedure.Need) bool { return n.Name == name })
}

// examiner returns the step that may ask for a supplement or refuse: the one marked so, else
// the officer's longest, else the longest. Steps that wait come last.
func (s *shortForm) examiner() string {
	rank := func(x step) []int64 {
		var length int64
		if limits := x.state.Within.Limits; len(limits) > 0 {
			length = limits[0].Limit.Length()
		}
		return []int64{oneIf(x.examines), oneIf(!x.pauses), oneIf(x.state.WaitsFor == ""), oneIf(x.state.Owner == officerRole), length}
	}
	return slices.MaxFunc(s.steps, func(a, b step) int { return slices.Compare(rank(a), rank(b)) }).state.Name
}

func oneIf(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

// returnOf returns the step to which step i may send a case back, or "". Unless the file says
// otherwise, a head or a signer sends back to the officer's last step.
func (s *shortForm) returnOf(i int) string {
	x := s.steps[i]
	if x.backTo == "" && (x.state.Owner == "head" || x.state.Owner == "signer") {
		for _, before := range slices.Backward(s.steps[:i]) {
			if before.state.Owner == officerRole && !before.pauses {
				return before.state.Name
			}
		}
	}
	return x.backTo
}

// addOpening lets the desk receive a dossier or, online, lets the applicant file one that the
// desk then accepts or declines.
func (s *shortForm) addOpening() {
	d, first := s.def, s.steps[0].state.Name
	receipt := []procedure.IssuedDocument{procedure.Receipt}
	if !s.online {
		d.Open = &procedure.MoveDef{Title: i18n.Text{VI: "Tiếp nhận", EN: "Receive"}, By: []string{deskRole}, Needs: s.needs, Issues: receipt, To: first}
		return
	}
	d.Open = &procedure.MoveDef{Title: i18n.Text{VI: "Nộp hồ sơ", EN: "File"}, By: deskOrApplicant, Needs: s.needs, To: arrivedState}
	d.States = append(d.States, procedure.StateDef{
		Name: arrivedState, NationalStatus: 1, Owner: deskRole, Within: procedure.Within(8*60, calendar.WorkingMinute),
		Duty: i18n.Text{VI: "Kiểm tra, tiếp nhận hoặc nêu lý do không tiếp nhận", EN: "Check it, receive it or say why not"},
		Moves: []procedure.MoveDef{
			{Event: "accept", Title: i18n.Text{VI: "Tiếp nhận", EN: "Accept"}, Issues: receipt, To: first},
			{Event: "decline", Title: i18n.Text{VI: "Không tiếp nhận", EN: "Decline"}, Needs: needsReason,
				Issues: []procedure.IssuedDocument{procedure.Refusal}, To: "declined"},
		},
	})
}

// addSteps makes a state of each step.
func (s *shortForm) addSteps(examiner string) {
	sendBack := i18n.Text{VI: "Trả lại để sửa", EN: "Send back"}
	for i, x := range s.steps {
		state, next := x.state, collectState
		if i+1 < len(s.steps) {
			next = s.steps[i+1].state.Name
		}
		state.NationalStatus = 4
		if x.pauses {
			state.WaitsFor = cmp.Or(state.WaitsFor, procedure.WaitsForAgency)
		}
		if w := &state.Within; len(w.Limits) == 0 && w.Reason.IsZero() && w.As == "" {
			if x.pauses {
				w.Reason = notCounted
			} else {
				w.As = legalClock
			}
		}
		state.Moves = []procedure.MoveDef{s.forward(i, next)}
		if to := s.returnOf(i); to != "" {
			state.Moves = append(state.Moves, procedure.MoveDef{
				Event: "send_back", Title: sendBack, Needs: needsReason, AtMost: x.backAtMost, SendsBack: true, To: to})
			sendBack = i18n.Text{} // an event has its title once
		}
		if state.Name == examiner {
			state.Moves = append(state.Moves,
				procedure.MoveDef{Event: "request_supplement", Title: i18n.Text{VI: "Yêu cầu bổ sung (một lần)", EN: "Ask for what is missing (once)"},
					Needs: []procedure.Need{{Name: procedure.NeedReason}, {Name: procedure.NeedLacks}}, AtMost: 1,
					Issues: []procedure.IssuedDocument{procedure.SupplementRequest}, To: supplementState},
				procedure.MoveDef{Event: "refuse", Title: i18n.Text{VI: "Từ chối", EN: "Refuse"}, Needs: needsReason,
					Issues: []procedure.IssuedDocument{procedure.Refusal}, To: "refused"})
		}
		s.addStep(state)
	}
}

// addStep adds a state that the file describes, and whose first move ends the step.
func (s *shortForm) addStep(state procedure.StateDef) {
	s.def.States = append(s.def.States, state)
	from, path := "steps."+state.Name, "states."+state.Name
	move := path + ".moves." + state.Moves[0].Event
	s.origins[path] = from
	s.origins[move] = from
	s.origins[move+".title"] = from + ".event"
}

// addEndings adds the hand-over, which the file may describe in last, the wait for a supplement
// and the final states.
func (s *shortForm) addEndings(last step, examiner string) {
	handOver := last.move
	handOver.Event = cmp.Or(handOver.Event, "give_result")
	handOver.Title = cmp.Or(handOver.Title, i18n.Text{VI: "Trả kết quả", EN: "Hand over"})
	handOver.Issues = []procedure.IssuedDocument{procedure.Result}
	handOver.To = "done"
	s.addStep(procedure.StateDef{
		Name: collectState, NationalStatus: 9, Title: last.state.Title, Owner: cmp.Or(last.state.Owner, deskRole),
		Duty:     cmp.Or(last.state.Duty, i18n.Text{VI: "Trả kết quả", EN: "Hand over the result"}),
		WaitsFor: procedure.WaitsForApplicant,
		Within: procedure.AllowanceDef{Reason: cmp.Or(last.state.Within.Reason,
			i18n.Text{VI: "Người nộp đến nhận lúc nào cũng được", EN: "It may be collected at any time"})},
		Moves: []procedure.MoveDef{handOver},
	})

	d := s.def
	var attachments []procedure.Need
	for _, p := range d.Documents {
		if hasNeed(s.needs, p.Name) {
			attachments = append(attachments, procedure.Need{Name: p.Name, Optional: true})
		}
	}
	final := func(name, vi, en string, outcome procedure.Outcome, status procedure.NationalStatus) procedure.StateDef {
		return procedure.StateDef{Name: name, Title: i18n.Text{VI: vi, EN: en}, Outcome: outcome, NationalStatus: status}
	}
	d.States = append(d.States,
		procedure.StateDef{
			Name: supplementState, NationalStatus: 5, Owner: deskRole, WaitsFor: procedure.WaitsForApplicant, Within: procedure.Within(30, calendar.Day),
			Duty: i18n.Text{VI: "Theo dõi việc bổ sung hồ sơ", EN: "Follow up what is missing"},
			Moves: []procedure.MoveDef{
				{Event: "supplied", Title: i18n.Text{VI: "Đã bổ sung", EN: "Supplied"}, By: deskOrApplicant, Needs: attachments,
					Issues: []procedure.IssuedDocument{procedure.Receipt}, To: examiner},
				{Event: "lapse", Title: i18n.Text{VI: "Hết hạn bổ sung", EN: "Never supplied"}, After: &procedure.Trigger{Kind: procedure.TriggerExpiry},
					Issues: []procedure.IssuedDocument{procedure.Notice}, To: "lapsed"},
			},
		},
		final("done", "Đã trả kết quả", "Done", procedure.Done, 10),
		final("refused", "Từ chối", "Refused", procedure.Refused, 8),
		final("withdrawn", "Đã rút", "Withdrawn", procedure.Withdrawn, 7),
		final("lapsed", "Hết hạn bổ sung", "Lapsed", procedure.Lapsed, 8))
	if s.online {
		d.States = append(d.States, final("declined", "Không tiếp nhận", "Not received", procedure.Refused, 3))
	}
}

// addClock adds the legal clock. It starts at the first counted step, and again from zero when
// a supplement has come.
func (s *shortForm) addClock(examiner string) {
	k := procedure.ClockDef{
		Name: legalClock, Title: i18n.Text{VI: "Thời hạn giải quyết", EN: "Time limit to resolve"}, Basis: s.def.Legal.Basis,
		Within: s.within, Stops: []string{supplementState, collectState}, WarnAt: s.warnAt,
	}
	for _, x := range s.steps {
		switch name := x.state.Name; {
		case x.pauses:
			k.PausedIn = append(k.PausedIn, name)
		case len(k.Starts) == 0 || name == examiner:
			k.Starts = append(k.Starts, name)
		}
	}
	if k.WarnAt == nil {
		k.WarnAt = defaultWarning(s.within.Limits)
	}
	s.def.Clocks = []procedure.ClockDef{k}
}

// defaultWarning warns a day before the due, when an apology must be sent at the latest. It
// warns half way through a limit of a day or less in hours, and a month before a limit in
// months. No warning suits limits of several kinds.
func defaultWarning(limits []procedure.LimitDef) []procedure.Warning {
	shortest := slices.MinFunc(limits, func(a, b procedure.LimitDef) int { return cmp.Compare(a.Limit.N, b.Limit.N) }).Limit
	if slices.ContainsFunc(limits, func(l procedure.LimitDef) bool { return l.Limit.Unit != shortest.Unit || l.Limit.Until != "" }) {
		return nil
	}
	before := calendar.Limit{N: 1, Unit: shortest.Unit}
	switch shortest.Unit {
	case calendar.WorkingMinute:
		before.N = 8 * 60
	case calendar.Minute:
		before.N = 24 * 60
	}
	switch {
	case shortest.N > before.N:
		return []procedure.Warning{{Limit: before}}
	case before.N > 1:
		return []procedure.Warning{{Percent: 50}}
	}
	return nil
}

// addEverywhere adds the apology, while the clock is on, and the withdrawal, until the result is
// signed: that is, up to the last step that can send back, or the officer's last step after it.
func (s *shortForm) addEverywhere() {
	signedAt := len(s.steps)
	for i, x := range s.steps {
		if s.returnOf(i) != "" || x.state.Owner == officerRole && i >= signedAt {
			signedAt = i + 1
		}
	}
	signed := []string{collectState}
	for _, x := range s.steps[signedAt:] {
		signed = append(signed, x.state.Name)
	}
	clockOff := []string{supplementState, collectState}
	if s.online {
		clockOff = append(clockOff, arrivedState)
	}
	for i := 0; s.steps[i].pauses; i++ {
		clockOff = append(clockOff, s.steps[i].state.Name)
	}
	s.def.Everywhere = []procedure.MoveDef{
		{Event: "withdraw", Title: i18n.Text{VI: "Rút hồ sơ", EN: "Withdraw"}, By: deskOrApplicant, Except: signed, To: "withdrawn"},
		{Event: "apologise", Title: i18n.Text{VI: "Xin lỗi, hẹn lại ngày trả", EN: "Apologise, give a new date"},
			Needs: []procedure.Need{{Name: procedure.NeedReason}, {Name: "promised"}}, AtMost: 1,
			Issues: []procedure.IssuedDocument{procedure.Apology}, Except: clockOff},
	}
}
