//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// oneStop is the name of the template that expands a short-form procedure file, which lists only the steps, into a full
// state machine. The template adds what all procedures of a one-stop desk have in common: receiving the application,
// asking for missing documents, refusing, and handing over the result.
//
// Stores keep short-form files as they were written, and expand them on every read. Once a template is released, what a
// file expands to must therefore never change, not even a title. A better template gets a new number.
const oneStop = "one-stop-3"

// Names of the roles, the timer and the states that are generated when a procedure's list of steps is expanded into a
// state machine.
const (
	// deskRole is the front desk, which receives applications and hands over results.
	deskRole    = "one_stop"
	officerRole = "officer"
	// agencyRole stands for an outside office that the file does not name.
	agencyRole = "agency"
	// legalTimer counts the total time allowed for a case.
	legalTimer = "legal"
	// In these states, a case waits for the desk to accept an online application, for missing documents, and for the
	// applicant to collect the result.
	arrivedState    = "arrived"
	supplementState = "supplement"
	collectState    = "collect"
)

// Names of the states in which a refusal is signed, stamped with the office's seal, and collected by the applicant. The
// first two constants also name the transitions that complete those states.
const (
	signRefusalState    = "sign_refusal"
	sealRefusalState    = "seal_refusal"
	collectRefusalState = "collect_refusal"
)

var (
	templateNames = []string{
		legalTimer, arrivedState, supplementState, collectState, signRefusalState, sealRefusalState, collectRefusalState,
		"done", "declined", "refused", "withdrawn", "lapsed",
	}

	templateEvents = []string{
		"accept", "decline", "request_supplement", "supplied", "lapse", "send_back", "give_result", "withdraw", "apologise",
		"refuse", "propose_refusal", "return_case", "give_refusal", procedure.ReissueEvent,
	}

	standardRoles = []procedure.Named{
		{Name: deskRole, Title: i18n.Text{VI: "Bộ phận Một cửa", EN: "One-stop desk"}},
		{Name: officerRole, Title: i18n.Text{VI: "Công chức chuyên môn", EN: "Responsible officer"}},
		{Name: "head", Title: i18n.Text{VI: "Lãnh đạo phòng", EN: "Head of the division"}},
		{Name: "signer", Title: i18n.Text{VI: "Lãnh đạo", EN: "Signatory"}},
		{Name: "clerk", Title: i18n.Text{VI: "Văn thư", EN: "Registry clerk"}},
		{Name: agencyRole, Title: consultedAgency},
	}
	consultedAgency = i18n.Text{VI: "Cơ quan phối hợp", EN: "Consulted agency"}

	deskOrApplicant = []string{procedure.ByApplicant, deskRole}
	needsReason     = []procedure.Need{{Name: procedure.NeedReason}}

	// endingDocuments and endingFields are the inputs that the template's transitions may ask for.
	// [expansion.declareTemplateInputs] declares those that a procedure uses.
	endingDocuments = []procedure.Document{
		{Name: procedure.Draft, Title: i18n.Text{VI: "Dự thảo văn bản", EN: "Draft"}},
		{Name: procedure.Signed, Title: i18n.Text{VI: "Văn bản đã ký", EN: "Signed document"}},
	}
	endingFields = []procedure.Field{
		{
			Name: procedure.ResultNumber, Type: procedure.String,
			Title: i18n.Text{VI: "Số văn bản", EN: "Number of the document"},
		},
		{
			Name: procedure.CollectedBy, Type: procedure.String, Personal: true,
			Title: i18n.Text{VI: "Người nhận", EN: "Collected by"},
		},
		{
			Name: procedure.PostalCode, Type: procedure.String, Personal: true,
			Title: i18n.Text{VI: "Mã vận đơn bưu chính", EN: "Postal tracking code"},
		},
		{
			Name: procedure.FeePaid, Type: procedure.Money,
			Title: i18n.Text{VI: "Phí, lệ phí đã thu", EN: "Fee paid"},
		},
		{
			Name: procedure.IsPart, Type: procedure.Boolean, By: procedure.ByParent,
			Title: i18n.Text{VI: "Thuộc hồ sơ liên thông", EN: "Part of an interlinked case"},
		},
	}
)

// Status codes of Vietnam's national public service portal. When a procedure's list of steps is expanded into a state
// machine, each state gets one of these codes.
const (
	statusNewlyFiled      procedure.NationalStatus = 1
	statusNotReceived     procedure.NationalStatus = 3
	statusBeingHandled    procedure.NationalStatus = 4
	statusToBeSupplied    procedure.NationalStatus = 5
	statusWithdrawn       procedure.NationalStatus = 7
	statusHandlingStopped procedure.NationalStatus = 8
	statusHandled         procedure.NationalStatus = 9
	statusHandedOver      procedure.NationalStatus = 10
)

// whenPart is a guard that is true if the case is a part of a larger application, that is, if a parent case has opened
// it and set the field is_part.
const whenPart = "has(data." + procedure.IsPart + ")"

// isTemplateName reports whether name is reserved for the states or the timer that are generated when a list of steps
// is expanded into a state machine. A step in a procedure file must not use such a name.
func isTemplateName(name string) bool {
	return slices.Contains(templateNames, name) || strings.HasPrefix(name, supplementState+"_")
}

// expansion holds the working state of [shortForm.expand], which turns a procedure's list of steps into a state
// machine. The integer fields are indexes into steps.
type expansion struct {
	*shortForm
	deciding int // the step that approves or signs the result
	// the step that issues the result: the first clerk's step after the decision, or the deciding step if there is none
	issuing         int
	askers          []int    // the steps that may ask the applicant for missing documents
	supplementWaits []string // for each element of askers, the name of the state that waits for those documents
	proposers       []int    // the steps that may propose a refusal for another step to sign
}

// expand turns the list of steps in a short-form procedure file into a full state machine, which it stores in s.def.
// Besides a state for each step, it adds the standard parts of every procedure, such as the opening, refusals, the
// hand-over of the result and the timer. The file must have passed [shortForm.check]. expand also modifies s.steps.
func (s *shortForm) expand() {
	// Complete the steps first: declare their roles and offices, work out their times, and merge consecutive steps at
	// the same other office.
	s.titleRoles()
	s.declareImpliedOffices()
	s.countRowTimes()
	s.joinOfficeRows()
	for i := range s.steps {
		s.steps[i].state.Within = s.budgetOf(s.steps[i].times)
	}

	// Some entries under "roles" only give a title, for example to the department in "head@finance". Drop them, because
	// otherwise districts might have to assign them to units like real roles.
	s.def.Roles = slices.DeleteFunc(s.def.Roles, func(r procedure.Named) bool { return s.isTitleOnly(r.Name) })
	// The step that hands over the result is taken out of s.steps and built separately. Add the declarations first, so
	// that they cover that step's owner and inputs too.
	s.addDeclarations()
	handOver := s.takeHandOver()

	// Compile requires a legal basis. If the file cites only the decision that published the procedure, use that
	// decision.
	if legal := &s.def.Legal; len(legal.Basis) == 0 && legal.Decision != "" {
		legal.Basis = []string{legal.Decision}
	}

	x := &expansion{shortForm: s, deciding: s.decidingStep()}
	x.issuing = x.clerkStepAfter(x.deciding)
	x.def.Decides = x.steps[x.deciding].state.Name

	// Add the states. The order matters, because some states are added only if an earlier transition leads to them. The
	// hand-over comes directly after the other steps, as it does in a published table of steps.
	x.addOpening()
	for i := range x.steps {
		x.addRow(i)
	}
	x.askAtReception()
	x.addHandOver(handOver)
	x.addRefusal()
	x.addRefusalHandOver(handOver)
	x.addSupplements()
	x.addFinalStates()

	// These calls come last, because they refer to the states and their transitions.
	x.addTimer()
	x.addEverywhere()
	x.declareTemplateInputs()
	procedure.DropRepeatedTitles(x.def.States, templateEvents)
	resolveShared(x.def)
}

func hasNeed(needs []procedure.Need, name string) bool {
	return slices.ContainsFunc(needs, func(n procedure.Need) bool { return n.Name == name })
}

// waits reports whether the district's staff only monitor the step and do no work in it. That is so if the step pauses
// the case's timer, waits for somebody or for a date, or is done by another office.
func (x *step) waits() bool { return x.pauses || x.state.WaitsFor != "" || x.isAtOffice() }

// rank returns the kind of official who works in the step: "officer", "head", "signer" or "clerk". A custom role counts
// as "officer". The result is "" if the step belongs to the front desk, or if the step only waits, as for the applicant
// or for another office.
func (x *step) rank() string {
	rank, _ := procedure.SplitRole(x.state.Owner)
	switch {
	case x.waits() || rank == deskRole:
		return ""
	case procedure.IsRank(rank):
		return rank
	}
	return procedure.RankOfficer
}

// lastOf returns the index of the last step in s.steps[:end] whose owner has the given rank, such as "officer" or
// "signer". It returns -1 if there is no such step.
func (s *shortForm) lastOf(rank string, end int) int {
	return lastStep(s.steps[:end], func(row *step) bool { return row.rank() == rank })
}

// clerkStepAfter returns the index of the step that numbers and stamps a document, given the index of the step that
// signs it. That is the first clerk's step after the signing, or the signing step itself if no clerk follows.
func (s *shortForm) clerkStepAfter(signature int) int {
	for i := signature + 1; i < len(s.steps); i++ {
		if s.steps[i].rank() == procedure.RankClerk {
			return i
		}
	}
	return signature
}

// examines reports whether step i checks the application, and so may ask for missing documents or refuse the case.
// Every step with the rank "officer" does so, up to and including the step that decides the case. If there is no such
// step, the job falls to the first step that the district's own staff carry out.
func (x *expansion) examines(i int) bool {
	if i > x.deciding {
		return false
	}

	hasOfficer := x.lastOf(procedure.RankOfficer, x.deciding+1) >= 0
	if hasOfficer {
		return x.steps[i].rank() == procedure.RankOfficer
	}
	return i == slices.IndexFunc(x.steps, func(row step) bool { return !row.waits() })
}

// addOpening adds the transition that opens a case. Without online applications, the front desk opens the case by
// receiving the application. With them, addOpening also adds a state in which the desk accepts or declines the
// application.
func (x *expansion) addOpening() {
	def := x.def
	first := x.steps[0].state.Name
	needs := withOptional(x.needs, procedure.IsPart)
	receipt := []procedure.IssuedDocument{procedure.Receipt}

	// At the desk, filing and receiving are one act, so the opening itself issues the receipt.
	if !x.online {
		def.Open = &procedure.TransitionDef{
			Title:  i18n.Text{VI: "Tiếp nhận", EN: "Receive"},
			By:     []string{deskRole, procedure.ByParent},
			Needs:  needs,
			Issues: receipt,
			To:     first,
		}
		return
	}

	// Online, the receipt is issued when the desk accepts the application. A child case that is a part of a larger
	// application (whenPart) needs neither acceptance nor a receipt, because its parent case has already been received.
	def.Open = &procedure.TransitionDef{
		Title:  i18n.Text{VI: "Nộp hồ sơ", EN: "File"},
		By:     []string{procedure.ByApplicant, deskRole, procedure.ByParent},
		Needs:  needs,
		Choose: []procedure.BranchDef{{When: whenPart, To: first}, {To: arrivedState}},
	}

	accept := procedure.TransitionDef{
		Event:  "accept",
		Title:  i18n.Text{VI: "Tiếp nhận", EN: "Accept"},
		Needs:  withOptional(nil, x.officeFields()...),
		Issues: receipt,
		To:     first,
	}
	decline := procedure.TransitionDef{
		Event:  "decline",
		Title:  i18n.Text{VI: "Không tiếp nhận", EN: "Decline"},
		Needs:  needsReason,
		Issues: []procedure.IssuedDocument{procedure.Refusal},
		To:     "declined",
	}

	def.States = append(def.States, procedure.StateDef{
		Name:           arrivedState,
		NationalStatus: statusNewlyFiled,
		Owner:          deskRole,
		Within:         procedure.Within(8*60, calendar.WorkingMinute),
		Duty: i18n.Text{
			VI: "Kiểm tra, tiếp nhận hoặc nêu lý do không tiếp nhận",
			EN: "Check it, receive it or say why not",
		},
		Transitions: []procedure.TransitionDef{accept, decline},
	})
}

// addRow adds the state for step i to the procedure. The state gets a transition to the next step and, where they
// apply, transitions that send the case back, ask for missing documents, or refuse the case.
func (x *expansion) addRow(i int) {
	row := &x.steps[i]
	state := row.state
	state.NationalStatus = statusBeingHandled

	// The case's timer may pause only in a state that says what it waits for, and that has a time limit or a reason for
	// having none. Fill in whatever is missing. A step at another office already counts as waiting.
	if row.pauses && !row.isAtOffice() {
		state.WaitsFor = cmp.Or(state.WaitsFor, procedure.WaitsForAgency)
	}
	if row.pauses && len(state.Within.Limits) == 0 {
		state.Within.Reason = cmp.Or(state.Within.Reason, notCounted)
	}

	next := collectState // the hand-over of the result follows the last step
	if i+1 < len(x.steps) {
		next = x.steps[i+1].state.Name
	}

	// Completing step x.issuing gives the applicant the result. An officer who prepares the result for signing may
	// attach a draft.
	forward := x.forward(i, next)
	if i == x.issuing {
		forward = decide(forward, procedure.Result, "done")
	} else if x.preparesDraft(i) {
		forward.Needs = withOptional(forward.Needs, procedure.Draft)
	}
	state.Transitions = append([]procedure.TransitionDef{forward}, x.sendBack(i)...)

	// The steps that check the application can ask for missing documents or start a refusal. The deciding step can also
	// refuse if it is at another office, or if the procedure has no step that checks the application.
	switch {
	case row.isAtOffice() && row.decides: // the other office signs its own refusal
		state.Transitions = append(state.Transitions, refusal("refuse", "Từ chối", "Refuse", collectRefusalState))
	case x.examines(i):
		state.Transitions = append(state.Transitions, x.askForSupplement(i), x.refuse(i))
	case row.decides && len(x.askers) == 0: // no step checks, because all steps so far are waits
		state.Transitions = append(state.Transitions, x.refuse(i))
	}

	x.addStep(state)
}

// preparesDraft reports whether a draft of the result may be attached in step i. Among the steps done by an ordinary
// officer, that is true of the last one before either of these:
//
//   - the step that decides the case;
//   - the step in which the district's own leader signs, if another office decides.
func (x *expansion) preparesDraft(i int) bool {
	if i == x.lastOf(procedure.RankOfficer, x.deciding) {
		return true
	}
	signer := x.ownSigner()
	return signer >= 0 && i == x.lastOf(procedure.RankOfficer, signer)
}

// addStep appends the given state to the procedure. The state must correspond to a step in the procedure's file, and
// its first transition must be the one that completes the step.
//
// addStep also records which step the state and that transition came from, so that diagnostics point to the right line
// of the file.
func (s *shortForm) addStep(state procedure.StateDef) {
	s.def.States = append(s.def.States, state)

	stepPath := "steps." + state.Name
	statePath := "states." + state.Name
	transitionPath := statePath + ".transitions." + state.Transitions[0].Event
	s.origins[statePath] = stepPath
	s.origins[transitionPath] = stepPath
	s.origins[transitionPath+".title"] = stepPath + ".event"
}

// decide returns a copy of the transition m that also issues the case's decision, which is the given document (a result
// or a refusal). The copy accepts the signed document and its number as optional inputs.
//
// An ordinary case then goes on to m.To. A child case that is part of a larger application goes straight to the given
// final state instead, because its parent hands the decision to the applicant.
func decide(m procedure.TransitionDef, issued procedure.IssuedDocument, final string) procedure.TransitionDef {
	m.Needs = withOptional(m.Needs, procedure.Signed, procedure.ResultNumber)
	m.Issues = append(slices.Clone(m.Issues), issued)
	m.Choose = []procedure.BranchDef{{When: whenPart, To: final}, {To: m.To}}
	m.To = ""
	return m
}

// withOptional returns a copy of a transition's list of inputs, with the given names added as optional inputs. An input
// that is already listed is left as it is.
func withOptional(needs []procedure.Need, names ...string) []procedure.Need {
	needs = slices.Clone(needs)
	for _, name := range names {
		if !hasNeed(needs, name) {
			needs = append(needs, procedure.Need{Name: name, Optional: true})
		}
	}
	return needs
}

// askForSupplement returns the transition with which step i asks the applicant for missing documents. Each step that
// asks has its own waiting state, so that the case can return to the right step afterwards. askForSupplement only names
// the waiting state and records it in x; [expansion.addSupplements] creates it later.
func (x *expansion) askForSupplement(i int) procedure.TransitionDef {
	wait := supplementState
	if len(x.askers) > 0 {
		wait += "_" + x.steps[i].state.Name
	}
	x.askers = append(x.askers, i)
	x.supplementWaits = append(x.supplementWaits, wait)

	return procedure.TransitionDef{
		Event:  "request_supplement",
		Title:  i18n.Text{VI: "Yêu cầu bổ sung (một lần)", EN: "Ask for what is missing (once)"},
		Needs:  []procedure.Need{{Name: procedure.NeedReason}, {Name: procedure.NeedLacks}},
		AtMost: 1,
		Issues: []procedure.IssuedDocument{procedure.SupplementRequest},
		To:     wait,
	}
}

// askAtReception lets staff ask for missing documents as soon as a case is opened, so that they can record an
// incomplete application. It adds a transition for this to the first step. In an online procedure, the desk can also
// ask before it has accepted the application.
//
// askAtReception does nothing if the first step is only a wait (see [step.waits]), because nobody examines the case
// there.
func (x *expansion) askAtReception() {
	first := &x.steps[0]
	if first.waits() {
		return
	}

	state := x.def.State(first.state.Name)
	if !x.examines(0) {
		state.Transitions = append(state.Transitions, x.askForSupplement(0))
	}
	if x.online {
		isRequest := func(transition procedure.TransitionDef) bool { return transition.Event == "request_supplement" }
		request := state.Transitions[slices.IndexFunc(state.Transitions, isRequest)]
		// Some fields are for staff only, and are normally filled in when the desk accepts an online application.
		// Asking for documents skips that transition, so offer the fields here too.
		request.Needs = withOptional(request.Needs, x.officeFields()...)

		arrived := x.def.State(arrivedState)
		arrived.Transitions = slices.Insert(arrived.Transitions, 1, request)
	}
}

// addHandOver adds the state in which the result waits for the applicant to collect it. The procedure file may have a
// step that describes this hand-over. described is that step, whose settings override the defaults, or the zero step if
// there is none.
func (x *expansion) addHandOver(described step) {
	giveResult := procedure.TransitionDef{
		Event: cmp.Or(described.transition.Event, "give_result"),
		Title: cmp.Or(described.state.Title, i18n.Text{VI: "Trả kết quả", EN: "Hand over"}),
		NotBy: described.transition.NotBy,
		Needs: withOptional(described.transition.Needs, procedure.CollectedBy, procedure.PostalCode, procedure.FeePaid),
		To:    "done",
	}
	duty := cmp.Or(described.state.Duty, i18n.Text{VI: "Trả kết quả", EN: "Hand over the result"})
	x.addStep(waitForCollection(described, collectState, duty, giveResult, x.reissue()))
}

// addRefusalHandOver adds the state in which a case waits for the applicant to collect a written refusal.
//
// Whoever hands over results also hands over refusals, so pass the procedure's step for handing over the result. Pass
// the zero step if the procedure has none.
func (x *expansion) addRefusalHandOver(ofResult step) {
	giveRefusal := procedure.TransitionDef{
		Event: "give_refusal",
		Title: i18n.Text{VI: "Trả văn bản từ chối", EN: "Hand over the refusal"},
		Needs: withOptional(nil, procedure.CollectedBy, procedure.PostalCode),
		To:    "refused",
	}
	x.def.States = append(x.def.States, waitForCollection(ofResult, collectRefusalState, giveRefusal.Title, giveRefusal))
}

// waitForCollection returns a state that waits, without a time limit, for the applicant to collect the result or the
// refusal. By default the front desk owns the state.
//
// described is the procedure file's step for handing over the result, or the zero step. That step can override the
// owner, and the text that explains why there is no time limit.
func waitForCollection(
	described step, name string, duty i18n.Text, transitions ...procedure.TransitionDef,
) procedure.StateDef {
	anyTime := i18n.Text{VI: "Người nộp đến nhận lúc nào cũng được", EN: "It may be collected at any time"}
	return procedure.StateDef{
		Name:           name,
		NationalStatus: statusHandled,
		Owner:          cmp.Or(described.state.Owner, deskRole),
		Duty:           duty,
		WaitsFor:       procedure.WaitsForApplicant,
		Within:         procedure.BudgetDef{Reason: cmp.Or(described.state.Within.Reason, anyTime)},
		Transitions:    transitions,
	}
}

// addSupplements adds a waiting state for each step that may ask the applicant for missing documents. The case returns
// to that step when the documents are supplied, and lapses if they do not come within 30 days.
func (x *expansion) addSupplements() {
	// The applicant may resubmit any document of the original application. Each is optional, because what is missing
	// varies.
	var openingDocuments []string
	for _, document := range x.def.Documents {
		if hasNeed(x.needs, document.Name) {
			openingDocuments = append(openingDocuments, document.Name)
		}
	}

	for i, name := range x.supplementWaits {
		supplied := procedure.TransitionDef{
			Event:  "supplied",
			Title:  i18n.Text{VI: "Đã bổ sung", EN: "Supplied"},
			By:     deskOrApplicant,
			Needs:  withOptional(nil, openingDocuments...),
			Issues: []procedure.IssuedDocument{procedure.Receipt},
			To:     x.steps[x.askers[i]].state.Name,
		}
		lapse := procedure.TransitionDef{
			Event:  "lapse",
			Title:  i18n.Text{VI: "Hết hạn bổ sung", EN: "Never supplied"},
			After:  &procedure.Trigger{Kind: procedure.TriggerExpiry},
			Issues: []procedure.IssuedDocument{procedure.Notice},
			To:     "lapsed",
		}

		x.def.States = append(x.def.States, procedure.StateDef{
			Name:           name,
			NationalStatus: statusToBeSupplied,
			Owner:          deskRole,
			WaitsFor:       procedure.WaitsForApplicant,
			Within:         procedure.Within(30, calendar.Day),
			Duty:           i18n.Text{VI: "Theo dõi việc bổ sung hồ sơ", EN: "Follow up what is missing"},
			Transitions:    []procedure.TransitionDef{supplied, lapse},
		})
	}
}

// addFinalStates adds the final states, such as "done" and "refused". It omits any final state that no transition leads
// to, because the compiler would reject that state as unreachable.
func (x *expansion) addFinalStates() {
	finals := []procedure.StateDef{
		{
			Name: "done", Outcome: procedure.Done, NationalStatus: statusHandedOver,
			Title: i18n.Text{VI: "Đã trả kết quả", EN: "Done"},
		},
		{
			Name: "refused", Outcome: procedure.Refused, NationalStatus: statusHandlingStopped,
			Title: i18n.Text{VI: "Từ chối", EN: "Refused"},
		},
		{
			Name: "withdrawn", Outcome: procedure.Withdrawn, NationalStatus: statusWithdrawn,
			Title: i18n.Text{VI: "Đã rút", EN: "Withdrawn"},
		},
		{
			Name: "lapsed", Outcome: procedure.Lapsed, NationalStatus: statusHandlingStopped,
			Title: i18n.Text{VI: "Hết hạn bổ sung", EN: "Lapsed"},
		},
		{
			Name: "declined", Outcome: procedure.Refused, NationalStatus: statusNotReceived,
			Title: i18n.Text{VI: "Không tiếp nhận", EN: "Not received"},
		},
	}

	for _, final := range finals {
		// Every case can be withdrawn, but addEverywhere has not added that transition yet.
		if final.Outcome == procedure.Withdrawn || x.leadsTo(final.Name) {
			x.def.States = append(x.def.States, final)
		}
	}
}

// leadsTo reports whether any of the states added so far has a transition to the named state.
func (x *expansion) leadsTo(state string) bool {
	return x.hasTransition(func(m *procedure.TransitionDef) bool {
		return m.To == state || slices.ContainsFunc(m.Choose, func(b procedure.BranchDef) bool { return b.To == state })
	})
}

// existing filters names in place, keeping only the names of states that the procedure has so far.
func (x *expansion) existing(names ...string) []string {
	return slices.DeleteFunc(names, func(name string) bool { return x.def.State(name) == nil })
}

// addEverywhere adds the two transitions that are available in most states: withdrawing the application, and
// apologising for a delay with a new due date. It must be called after the states and the timer have been added.
func (x *expansion) addEverywhere() {
	// An application cannot be withdrawn once its result or refusal is signed. List only states that exist, because
	// Compile rejects an unknown name.
	signed := x.existing(sealRefusalState, collectState, collectRefusalState)
	for _, row := range x.steps[x.deciding+1:] {
		signed = append(signed, row.state.Name)
	}

	withdraw := procedure.TransitionDef{
		Event:  "withdraw",
		Title:  i18n.Text{VI: "Rút hồ sơ", EN: "Withdraw"},
		By:     []string{procedure.ByApplicant, deskRole, procedure.ByParent},
		Except: signed,
		To:     "withdrawn",
	}

	// An apology for a delay needs a due date, so exclude the states in which the case's timer is stopped or has not
	// started yet. These include any initial steps that pause the timer. The loop stays in range, because
	// shortForm.check rejects a file in which every step pauses.
	timerOff := slices.Concat(x.def.Timers[0].Stops, x.existing(arrivedState))
	for i := 0; x.steps[i].pauses; i++ {
		timerOff = append(timerOff, x.steps[i].state.Name)
	}

	apologise := procedure.TransitionDef{
		Event:  "apologise",
		Title:  i18n.Text{VI: "Xin lỗi, hẹn lại ngày trả", EN: "Apologise, give a new date"},
		Needs:  []procedure.Need{{Name: procedure.NeedReason}, {Name: "promised"}},
		AtMost: 1,
		Issues: []procedure.IssuedDocument{procedure.Apology},
		Except: timerOff,
	}

	x.def.Everywhere = []procedure.TransitionDef{withdraw, apologise}
}
