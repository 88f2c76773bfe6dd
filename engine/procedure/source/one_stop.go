//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// oneStop names the template of this file: the one-stop mechanism.
//
// Stores keep short files as they were written and expand them whenever they read them. So once a
// template is released, nothing may change what a file expands to, not even a title. A better
// template gets a new number.
const oneStop = "one-stop-3"

// The names that the template uses.
const (
	deskRole        = "one_stop"
	officerRole     = "officer"
	legalClock      = "legal"
	arrivedState    = "arrived"
	supplementState = "supplement"
	collectState    = "collect"
)

// The states of a refusal. The first two are also the names of their moves.
const (
	signRefusalState    = "sign_refusal"
	sealRefusalState    = "seal_refusal"
	collectRefusalState = "collect_refusal"
)

var (
	templateNames = []string{
		legalClock, arrivedState, supplementState, collectState, signRefusalState, sealRefusalState, collectRefusalState,
		"done", "declined", "refused", "withdrawn", "lapsed",
	}

	templateEvents = []string{
		"accept", "decline", "request_supplement", "supplied", "lapse", "send_back", "give_result", "withdraw", "apologise",
		"refuse", "propose_refusal", "record_refusal", "give_refusal",
	}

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

	endingDocuments = []procedure.Document{
		{Name: procedure.Draft, Title: i18n.Text{VI: "Dự thảo văn bản", EN: "Draft"}},
		{Name: procedure.Signed, Title: i18n.Text{VI: "Văn bản đã ký", EN: "Signed document"}},
	}
	endingFields = []procedure.Field{
		{Name: procedure.ResultNumber, Type: procedure.String, Title: i18n.Text{VI: "Số văn bản", EN: "Number of the document"}},
		{Name: procedure.CollectedBy, Type: procedure.String, Personal: true, Title: i18n.Text{VI: "Người nhận", EN: "Collected by"}},
		{Name: procedure.PostalCode, Type: procedure.String, Personal: true, Title: i18n.Text{VI: "Mã vận đơn bưu chính", EN: "Postal tracking code"}},
		{Name: procedure.FeePaid, Type: procedure.Money, Title: i18n.Text{VI: "Phí, lệ phí đã thu", EN: "Fee paid"}},
		{Name: procedure.IsPart, Type: procedure.Boolean, FromParent: true, Title: i18n.Text{VI: "Thuộc hồ sơ liên thông", EN: "Part of an interlinked case"}},
	}
)

const whenPart = "has(data." + procedure.IsPart + ")"

// isTemplateName reports whether the template uses a name for a state or a clock.
func isTemplateName(name string) bool {
	return slices.Contains(templateNames, name) || strings.HasPrefix(name, supplementState+"_")
}

// expansion is a short file on its way through the template.
type expansion struct {
	*shortForm
	signs   int      // the step that decides the case
	issues  int      // the step whose move issues the result: the clerk's after that, or else the same
	waits   []string // the states that wait for the applicant while the total is off
	askers  []string // the steps that may ask for a supplement
	refuses []int    // the steps that may propose a refusal
}

// expand completes s.def from the steps and the template.
func (s *shortForm) expand() {
	s.titleRoles()
	s.countRowTimes()
	s.joinOutsideRows()
	s.def.Roles = slices.DeleteFunc(s.def.Roles, func(r procedure.Named) bool { return s.isOnlyWritten(r.Name) })
	s.addDeclarations()
	handOver := s.takeHandOver()
	if legal := &s.def.Legal; len(legal.Basis) == 0 && legal.Decision != "" {
		legal.Basis = []string{legal.Decision}
	}

	x := &expansion{shortForm: s, signs: s.decidingStep()}
	x.issues = x.sealAfter(x.signs)
	x.def.Decides = x.steps[x.signs].state.Name
	x.addOpening()
	for i := range x.steps {
		x.addRow(i)
	}
	x.addRefusal()
	x.addHandOvers(handOver)
	x.addSupplements()
	x.addFinalStates()
	x.addClock()
	x.addEverywhere()
	x.declareEnding()
	x.dropRepeatedTitles()
	resolveShared(x.def)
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

// waits reports whether the holder of a step only follows up, while the time is somebody else's.
func (x *step) waits() bool { return x.pauses || x.state.WaitsFor != "" }

// rank returns what the holder of a step counts as: a rank, or "" for the desk and for whoever only waits. A role of
// the file's own counts as an officer.
func (x *step) rank() string {
	switch rank, _ := procedure.SplitRole(x.state.Owner); {
	case x.waits() || rank == deskRole:
		return ""
	case procedure.IsRank(rank):
		return rank
	}
	return procedure.RankOfficer
}

// lastOf returns the last step with a rank among those before end, or -1.
func (s *shortForm) lastOf(rank string, end int) int {
	for i, x := range slices.Backward(s.steps[:end]) {
		if x.rank() == rank {
			return i
		}
	}
	return -1
}

// sealAfter returns the first clerk's step after a signature, or the signature itself if there is none.
func (s *shortForm) sealAfter(signs int) int {
	return signs + 1 + slices.IndexFunc(s.steps[signs+1:], func(x step) bool { return x.rank() == procedure.RankClerk })
}

// examines reports whether step i may ask for a supplement and refuse: it is an officer's step up to the signature or,
// if there is none, the first step at which the office works.
func (x *expansion) examines(i int) bool {
	if x.lastOf(procedure.RankOfficer, x.signs+1) >= 0 {
		return i <= x.signs && x.steps[i].rank() == procedure.RankOfficer
	}
	return i <= x.signs && i == slices.IndexFunc(x.steps, func(o step) bool { return !o.waits() })
}

// sendBack returns the move with which step i sends a case back, if it has one. Unless the file says otherwise, a
// head or a signer sends back to the nearest earlier officer's step, until the result is signed.
func (x *expansion) sendBack(i int) []procedure.MoveDef {
	to, rank := x.steps[i].backTo, x.steps[i].rank()
	if officer := x.lastOf(procedure.RankOfficer, i); to == "" && officer >= 0 && i <= x.signs && (rank == procedure.RankHead || rank == procedure.RankSigner) {
		to = x.steps[officer].state.Name
	}
	if to == "" && x.steps[i].decides {
		to = x.returnOfDecision()
	}
	if to == "" {
		return nil
	}
	return []procedure.MoveDef{sendBackTo(to)}
}

func sendBackTo(state string) procedure.MoveDef {
	return procedure.MoveDef{Event: "send_back", Title: i18n.Text{VI: "Trả lại để sửa", EN: "Send back"}, Needs: needsReason, SendsBack: true, To: state}
}

// sendRefusalBack returns the move with which the signer rejects a proposed refusal. It leads to the last of the
// proposing steps that the case has reached, so that no row is skipped.
func (x *expansion) sendRefusalBack() procedure.MoveDef {
	m := sendBackTo(x.steps[x.refuses[0]].state.Name)
	for _, i := range slices.Backward(x.refuses[1:]) {
		name := x.steps[i].state.Name
		m.Choose = append(m.Choose, procedure.BranchDef{When: "visits." + name + " > 0", To: name})
	}
	if m.Choose != nil {
		m.Choose = append(m.Choose, procedure.BranchDef{To: m.To})
		m.To = ""
	}
	return m
}

// addOpening lets the desk receive an application or, online, lets the applicant file one that the desk then accepts or
// declines. A parent case may open a part too, which the desk of the parent has received already.
func (x *expansion) addOpening() {
	d, first := x.def, x.steps[0].state.Name
	needs := withOptional(x.needs, procedure.IsPart)
	receipt := []procedure.IssuedDocument{procedure.Receipt}
	if !x.online {
		d.Open = &procedure.MoveDef{
			Title: i18n.Text{VI: "Tiếp nhận", EN: "Receive"}, By: []string{deskRole, procedure.ByParent},
			Needs: needs, Issues: receipt, To: first,
		}
		return
	}

	d.Open = &procedure.MoveDef{
		Title: i18n.Text{VI: "Nộp hồ sơ", EN: "File"}, By: []string{procedure.ByApplicant, deskRole, procedure.ByParent},
		Needs: needs, Choose: []procedure.BranchDef{{When: whenPart, To: first}, {To: arrivedState}},
	}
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

// addRow makes a state of step i.
func (x *expansion) addRow(i int) {
	state, next := x.steps[i].state, collectState
	if i+1 < len(x.steps) {
		next = x.steps[i+1].state.Name
	}
	state.NationalStatus = 4
	if x.steps[i].pauses {
		if state.WaitsFor = cmp.Or(state.WaitsFor, procedure.WaitsForAgency); len(state.Within.Limits) == 0 {
			state.Within.Reason = cmp.Or(state.Within.Reason, notCounted)
		}
	}
	forward := x.forward(i, next)
	if i == x.issues {
		forward = decide(forward, procedure.Result, "done")
	} else if i == x.lastOf(procedure.RankOfficer, x.signs) || i == x.lastOf(procedure.RankOfficer, max(x.ownSigner(), 0)) {
		forward.Needs = withOptional(forward.Needs, procedure.Draft)
	}
	state.Moves = append([]procedure.MoveDef{forward}, x.sendBack(i)...)
	switch {
	case x.steps[i].isOutside() && i == x.signs:
		state.Moves = append(state.Moves, refusal("record_refusal", "Ghi nhận từ chối", "Record a refusal", collectRefusalState))
	case x.examines(i):
		state.Moves = append(state.Moves, x.askForSupplement(state.Name), x.refuse(i))
	case x.steps[i].decides && len(x.askers) == 0: // no step examines, so none can propose a refusal
		state.Moves = append(state.Moves, x.refuse(i))
	}
	x.addStep(state)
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

// decide makes a move issue the result or the refusal. A part ends with it, in the state final, because its parent
// does the handing over.
func decide(m procedure.MoveDef, issued procedure.IssuedDocument, final string) procedure.MoveDef {
	m.Needs = withOptional(m.Needs, procedure.Signed, procedure.ResultNumber)
	m.Issues = []procedure.IssuedDocument{issued}
	m.Choose = []procedure.BranchDef{{When: whenPart, To: final}, {To: m.To}}
	m.To = ""
	return m
}

// refusal returns a move that issues the refusal.
func refusal(event, vi, en, to string) procedure.MoveDef {
	return decide(procedure.MoveDef{Event: event, Title: i18n.Text{VI: vi, EN: en}, Needs: needsReason, To: to}, procedure.Refusal, "refused")
}

// withOptional returns needs with those of the names that it lacks, as optional ones.
func withOptional(needs []procedure.Need, names ...string) []procedure.Need {
	needs = slices.Clone(needs)
	for _, name := range names {
		if !hasNeed(needs, name) {
			needs = append(needs, procedure.Need{Name: name, Optional: true})
		}
	}
	return needs
}

// askForSupplement returns the request of a step. Each such step has its own wait, so that the case returns to it.
func (x *expansion) askForSupplement(step string) procedure.MoveDef {
	wait := supplementState
	if len(x.askers) > 0 {
		wait += "_" + step
	}
	x.askers = append(x.askers, step)
	x.waits = append(x.waits, wait)
	return procedure.MoveDef{
		Event: "request_supplement", Title: i18n.Text{VI: "Yêu cầu bổ sung (một lần)", EN: "Ask for what is missing (once)"},
		Needs: []procedure.Need{{Name: procedure.NeedReason}, {Name: procedure.NeedLacks}}, AtMost: 1,
		Issues: []procedure.IssuedDocument{procedure.SupplementRequest}, To: wait,
	}
}

// refuse returns the move with which step i proposes a refusal or, if the office has no other step that signs, refuses.
func (x *expansion) refuse(i int) procedure.MoveDef {
	if x.steps[i].decides {
		return x.refuseAsDecided()
	}
	if signer := x.ownSigner(); signer < 0 || signer == i {
		return refusal("refuse", "Từ chối", "Refuse", collectRefusalState)
	}
	x.refuses = append(x.refuses, i)
	return procedure.MoveDef{
		Event: "propose_refusal", Title: i18n.Text{VI: "Trình từ chối", EN: "Propose a refusal"},
		Needs: withOptional(needsReason, procedure.Draft), To: signRefusalState,
	}
}

// addRefusal adds the copies of the office's own signing and sealing that a refusal goes through.
func (x *expansion) addRefusal() {
	if x.refuses == nil && !x.leadsTo(sealRefusalState) {
		return
	}
	signer := x.ownSigner()
	copyOf := func(i int, name string, duty i18n.Text, moves ...procedure.MoveDef) {
		row := x.steps[i].state
		if x.steps[i].waits() { // only a deciding step can, and signing a refusal is work
			row.Within = procedure.AllowanceDef{Limits: []procedure.LimitDef{{Limit: procedure.Limit{IsRest: true}}}}
		}
		x.def.States = append(x.def.States, procedure.StateDef{Name: name, NationalStatus: 4, Owner: row.Owner, Duty: duty, Within: row.Within, Moves: moves})
		x.origins["states."+name] = "steps." + row.Name
	}
	sign := refusal(signRefusalState, "Ký văn bản từ chối", "Sign the refusal", collectRefusalState)
	clerk := x.sealAfter(signer)
	if clerk != signer {
		sign = procedure.MoveDef{Event: sign.Event, Title: sign.Title, To: sealRefusalState}
	}
	if len(x.steps[signer].move.NotBy) > 0 {
		sign.NotBy = []string{"propose_refusal"}
	}
	if x.refuses != nil {
		copyOf(signer, signRefusalState, i18n.Text{VI: "Ký văn bản từ chối hoặc trả lại", EN: "Sign the refusal or send it back"}, sign, x.sendRefusalBack())
	}
	if clerk != signer {
		copyOf(clerk, sealRefusalState, i18n.Text{VI: "Cấp số, đóng dấu văn bản từ chối", EN: "Number and seal the refusal"},
			refusal(sealRefusalState, "Đã đóng dấu văn bản từ chối", "Refusal sealed", collectRefusalState))
	}
}

// addHandOvers adds the hand-over of the result, which the file may describe in last, and that of a refusal.
func (x *expansion) addHandOvers(last step) {
	wait := func(name string, duty i18n.Text, m procedure.MoveDef) procedure.StateDef {
		return procedure.StateDef{
			Name: name, NationalStatus: 9, Owner: cmp.Or(last.state.Owner, deskRole), Duty: duty, WaitsFor: procedure.WaitsForApplicant,
			Within: procedure.AllowanceDef{Reason: cmp.Or(last.state.Within.Reason,
				i18n.Text{VI: "Người nộp đến nhận lúc nào cũng được", EN: "It may be collected at any time"})},
			Moves: []procedure.MoveDef{m},
		}
	}
	x.addStep(wait(collectState, cmp.Or(last.state.Duty, i18n.Text{VI: "Trả kết quả", EN: "Hand over the result"}), procedure.MoveDef{
		Event: cmp.Or(last.move.Event, "give_result"), Title: cmp.Or(last.state.Title, i18n.Text{VI: "Trả kết quả", EN: "Hand over"}),
		NotBy: last.move.NotBy, Needs: withOptional(last.move.Needs, procedure.CollectedBy, procedure.PostalCode, procedure.FeePaid), To: "done",
	}))
	if x.leadsTo(collectRefusalState) {
		title := i18n.Text{VI: "Trả văn bản từ chối", EN: "Hand over the refusal"}
		x.def.States = append(x.def.States, wait(collectRefusalState, title, procedure.MoveDef{
			Event: "give_refusal", Title: title, Needs: withOptional(nil, procedure.CollectedBy, procedure.PostalCode), To: "refused",
		}))
	}
}

// addSupplements adds the wait of each step that may ask for a supplement.
func (x *expansion) addSupplements() {
	var documents []string
	for _, p := range x.def.Documents {
		if hasNeed(x.needs, p.Name) {
			documents = append(documents, p.Name)
		}
	}
	for i, name := range x.waits {
		x.def.States = append(x.def.States, procedure.StateDef{
			Name: name, NationalStatus: 5, Owner: deskRole, WaitsFor: procedure.WaitsForApplicant, Within: procedure.Within(30, calendar.Day),
			Duty: i18n.Text{VI: "Theo dõi việc bổ sung hồ sơ", EN: "Follow up what is missing"},
			Moves: []procedure.MoveDef{
				{Event: "supplied", Title: i18n.Text{VI: "Đã bổ sung", EN: "Supplied"}, By: deskOrApplicant, Needs: withOptional(nil, documents...),
					Issues: []procedure.IssuedDocument{procedure.Receipt}, To: x.askers[i]},
				{Event: "lapse", Title: i18n.Text{VI: "Hết hạn bổ sung", EN: "Never supplied"}, After: &procedure.Trigger{Kind: procedure.TriggerExpiry},
					Issues: []procedure.IssuedDocument{procedure.Notice}, To: "lapsed"},
			},
		})
	}
}

func (x *expansion) addFinalStates() {
	for _, final := range []procedure.StateDef{
		{Name: "done", Title: i18n.Text{VI: "Đã trả kết quả", EN: "Done"}, Outcome: procedure.Done, NationalStatus: 10},
		{Name: "refused", Title: i18n.Text{VI: "Từ chối", EN: "Refused"}, Outcome: procedure.Refused, NationalStatus: 8},
		{Name: "withdrawn", Title: i18n.Text{VI: "Đã rút", EN: "Withdrawn"}, Outcome: procedure.Withdrawn, NationalStatus: 7},
		{Name: "lapsed", Title: i18n.Text{VI: "Hết hạn bổ sung", EN: "Lapsed"}, Outcome: procedure.Lapsed, NationalStatus: 8},
		{Name: "declined", Title: i18n.Text{VI: "Không tiếp nhận", EN: "Not received"}, Outcome: procedure.Refused, NationalStatus: 3},
	} {
		if final.Outcome == procedure.Withdrawn || x.leadsTo(final.Name) {
			x.def.States = append(x.def.States, final)
		}
	}
}

// leadsTo reports whether a move of the states so far leads to a state.
func (x *expansion) leadsTo(state string) bool {
	return x.hasMove(func(m *procedure.MoveDef) bool {
		return m.To == state || slices.ContainsFunc(m.Choose, func(b procedure.BranchDef) bool { return b.To == state })
	})
}

// existing returns those of the names that are states.
func (x *expansion) existing(names ...string) []string {
	return slices.DeleteFunc(names, func(name string) bool { return x.def.State(name) == nil })
}

// addClock adds the legal clock. It starts at the first counted step, and again from zero when a supplement has come.
func (x *expansion) addClock() {
	k := procedure.ClockDef{
		Name: legalClock, Title: i18n.Text{VI: "Thời hạn giải quyết", EN: "Time limit to resolve"}, Basis: x.def.Legal.Basis,
		Within: x.within, Stops: slices.Concat(x.waits, x.existing(collectState, collectRefusalState)), WarnAt: x.warnAt,
	}
	for _, row := range x.steps {
		switch name := row.state.Name; {
		case row.pauses:
			k.PausedIn = append(k.PausedIn, name)
		case len(k.Starts) == 0 || slices.Contains(x.askers, name):
			k.Starts = append(k.Starts, name)
		}
	}
	if k.WarnAt == nil {
		k.WarnAt = defaultWarning(x.within.Limits)
	}
	x.def.Clocks = []procedure.ClockDef{k}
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

// addEverywhere adds the withdrawal, until the result or the refusal is signed, and the apology, while the clock is on.
func (x *expansion) addEverywhere() {
	signed := x.existing(sealRefusalState, collectState, collectRefusalState)
	for _, row := range x.steps[x.signs+1:] {
		signed = append(signed, row.state.Name)
	}
	clockOff := slices.Concat(x.def.Clocks[0].Stops, x.existing(arrivedState))
	for i := 0; x.steps[i].pauses; i++ {
		clockOff = append(clockOff, x.steps[i].state.Name)
	}
	x.def.Everywhere = []procedure.MoveDef{
		{Event: "withdraw", Title: i18n.Text{VI: "Rút hồ sơ", EN: "Withdraw"}, By: []string{procedure.ByApplicant, deskRole, procedure.ByParent},
			Except: signed, To: "withdrawn"},
		{Event: "apologise", Title: i18n.Text{VI: "Xin lỗi, hẹn lại ngày trả", EN: "Apologise, give a new date"},
			Needs: []procedure.Need{{Name: procedure.NeedReason}, {Name: "promised"}}, AtMost: 1,
			Issues: []procedure.IssuedDocument{procedure.Apology}, Except: clockOff},
	}
}

// declareEnding declares the documents and fields of the ending that a move needs, unless the file does.
func (x *expansion) declareEnding() {
	d := x.def
	isMissing := func(name string) bool {
		return (hasNeed(d.Open.Needs, name) || x.hasMove(func(m *procedure.MoveDef) bool { return hasNeed(m.Needs, name) })) &&
			!slices.ContainsFunc(d.Documents, func(p procedure.Document) bool { return p.Name == name }) &&
			!slices.ContainsFunc(d.Data, func(f procedure.Field) bool { return f.Name == name })
	}
	for _, p := range endingDocuments {
		if isMissing(p.Name) {
			d.Documents = append(d.Documents, p)
		}
	}
	for _, f := range endingFields {
		if isMissing(f.Name) {
			d.Data = append(d.Data, f)
		}
	}
}

// dropRepeatedTitles leaves each event of the template its first title, since a file may give only one.
func (x *expansion) dropRepeatedTitles() {
	isTitled := map[string]bool{}
	for _, state := range x.def.States {
		for i := range state.Moves {
			m := &state.Moves[i]
			if isTitled[m.Event] && slices.Contains(templateEvents, m.Event) {
				m.Title = i18n.Text{}
			}
			isTitled[m.Event] = true
		}
	}
}
