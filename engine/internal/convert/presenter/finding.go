package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Found returns the case's findings in the order in which they arose. A finding is a suspicious pattern in the journal,
// such as buck-passing or a long delay. The result is cached in c. c.History must be loaded.
func (c *Case) Found() []finding.Finding {
	if !c.hasFound {
		c.setFound(c.search().Find())
	}
	return c.found
}

// FoundExpires returns the time from which the result of [Case.Found] could change without a new entry, or zero if
// there is none; see [finding.FindWithNext]. Call it before Found, which then need not search again.
func (c *Case) FoundExpires() time.Time {
	found, next := c.search().FindWithNext()
	c.setFound(found)
	return next
}

func (c *Case) search() finding.Search {
	return finding.Search{ConfigLog: c.ConfigLog, History: c.History, Breakdown: c.Breakdown}
}

// Later returns the case as it will be at a later time, if it gets no entry. That time must be before the result of
// [history.History.Wake]. The result has the findings of c, which hold until [Case.FoundExpires].
func (c *Case) Later(at time.Time) *Case {
	later, history := *c, *c.History
	later.Now, history.Until = at, at
	later.History = &history
	later.breakdown = nil
	return &later
}

func (c *Case) setFound(found []finding.Finding) {
	c.found = found
	c.hasFound = true
	if c.Replacement != finding.NotReplaced {
		c.found = finding.Replaced(c.found)
	}
}

// Findings returns the case's findings for display, each with the explanations that officers gave in answer.
// journalEntries must be the result of [Case.Journal].
func (c *Case) Findings(journalEntries []view.Entry) []view.Finding {
	found := c.Found()
	answers, accepted := finding.AnswerEntries(c.History), finding.AcceptedAnswers(c.History)
	inJournal := func(e *journal.Entry) view.Entry { return journalEntries[e.Seq-1] }

	docs := make([]view.Finding, len(found))
	for i := range found {
		docs[i] = c.foundAt(found, i)
		docs[i].IsAnswered = finding.IsAnswered(found, i, answers)
		docs[i].IsAccepted = finding.IsAnswered(found, i, accepted)
		docs[i].Answers = MapSlice(finding.AnswersTo(found, i, answers), inJournal)
	}
	return docs
}

// FindingsFor returns the case's findings that the given unit head should follow up. A finding needs following up if
// nobody has explained it, or if units still dispute which of them should handle the case.
func (c *Case) FindingsFor(head string) (docs []view.Finding) {
	found := c.Found()
	for _, i := range finding.ToFollowUp(found, finding.AnswerEntries(c.History)) {
		if slices.Contains(c.recipientsOf(&found[i]), head) {
			docs = append(docs, c.foundAt(found, i))
		}
	}
	return docs
}

// recipientsOf returns the IDs of the supervisors who should follow up a finding in the case. It looks for the nearest
// head who is over all the units that the finding involves, and who is not named in it. Substitutes stand in for a head
// on leave; see [organisation.View.HeadsOver].
func (c *Case) recipientsOf(f *finding.Finding) []string {
	org := c.Organisation()
	units := f.UnitsToDecideBetween()
	if len(f.Parties) == 0 && len(units) == 0 {
		units = []string{""}
	}

	var officers []string
	for _, party := range f.Parties {
		// If the finding names an officer without a unit, use the first unit that the officer belongs to.
		at := slices.IndexFunc(org.Units(), func(u organisation.Unit) bool { return u.HasMember(party.Officer) })
		if party.Unit == "" && at >= 0 {
			party.Unit = org.Units()[at].ID
		}
		units = append(units, party.Unit)
		officers = append(officers, party.Officer)
	}

	// In place of a unit that this district lacks, escalate to the top of the tree that has the case. The other trees
	// are separate bodies, such as the fire police.
	for i, unit := range units {
		if org.TopAbove(unit) == "" {
			units[i] = org.TopAbove(cmp.Or(c.File.Assignee.Unit, c.History.ReceivingUnit()))
		}
	}
	return org.HeadsOver(units, officers, c.Now)
}

// NewFindings returns the findings that the case's last journal entry has caused, so that they can be sent to
// subscribers with that entry. It omits any explanations that officers gave. See [finding.NewSince].
func (c *Case) NewFindings() (docs []view.Finding, err error) {
	found := c.Found()
	news, err := finding.NewSince(c.ConfigLog, c.History, found, c.File.Seq-1)
	for _, i := range news {
		docs = append(docs, c.foundAt(found, i))
	}
	return docs, err
}

// foundAt returns the display form of found[i], a finding in the case. It omits any explanations that officers gave.
// The slice must hold all the case's findings, because a finding's ID can depend on the others.
func (c *Case) foundAt(found []finding.Finding, i int) view.Finding {
	doc := c.OwnFinding(&found[i])
	doc.ID = finding.ID(found, i)
	return doc
}

// OwnFinding converts a finding of this case for display in a list of cases. The result has no ID, and omits any
// explanations that officers gave. [Case.Findings] includes both.
func (c *Case) OwnFinding(f *finding.Finding) view.Finding {
	foundBy := c.ConfigLog.IndicatorSetVersion(f.IndicatorSet).Indicator(f.Indicator)
	return c.describeFinding(f, foundBy, c.Machine, c.History)
}

// questionEvidence returns the sequence numbers of the journal entries that an officer's explanation is about, sorted
// and without duplicates.
//
// e is the entry that records the explanation. It answers one or more findings, and each finding cites earlier entries
// as evidence.
func questionEvidence(e *journal.Entry) (evidence []int64) {
	for _, q := range e.Questions {
		evidence = append(evidence, q.Evidence...)
	}
	slices.Sort(evidence)
	return slices.Compact(evidence)
}

// Finding converts a finding for display. The result has no ID, and omits any explanations that officers gave.
//
// ind is the rule that detected f. m is the case's procedure, or nil if the finding is about an office rather than one
// case.
func (d *District) Finding(f *finding.Finding, ind *indicator.Indicator, m *procedure.Machine) view.Finding {
	return d.describeFinding(f, ind, m, nil)
}

// describeFinding converts a finding for display, and lists who is asked to explain it. The indicator is the rule that
// detected the finding. The procedure m is nil if the finding is about an office rather than one case. The case's
// history h supplies the names of other districts' offices, and may be nil.
func (d *District) describeFinding(
	f *finding.Finding, ind *indicator.Indicator, m *procedure.Machine, h *history.History,
) view.Finding {
	// Use the names that the parties had when the finding arose. A finding about a whole office has no such time, so
	// use the end of the period that it covers.
	namer := findingNamer{district: d, machine: m, history: h, passes: f.Passes, at: cmp.Or(f.Since, f.To)}
	namer.isRoute = !f.NamesPasser()
	doc := newFinding(f)
	doc.Parties = NonNil(MapSlice(f.Parties, namer.withOffice))
	doc.Title = f.Title(ind).In(d.Lang)
	doc.Severity = f.Severity(ind)
	doc.Message = f.Explain(ind, namer, d.Lang)
	for _, party := range f.AwayUnrecorded {
		note := d.leaveNoteOn(namer.Party(party).In(d.Lang))
		doc.Message += ". " + strings.TrimSuffix(note, ".") // a message has no final full stop
	}
	if d.overlapsLostWork(f) {
		doc.Message = i18n.T("%s. The database was restored from a backup during the period of this finding, so some work may be missing from the case's history", doc.Message).In(d.Lang)
	}

	// Do not ask another office for an explanation, because it can neither see nor answer this district's findings.
	answerable := slices.DeleteFunc(slices.Clone(f.Parties), isOtherOffice)
	doc.Asked = NonNil(MapSlice(answerable, func(p finding.Party) string { return namer.Party(p).In(d.Lang) }))
	doc.Respondents = MapSlice(answerable, namer.respondent)
	for _, party := range answerable {
		if id := d.respondentID(party); id != "" { // nobody can respond for a unit that no longer exists or has no head
			doc.RespondentIDs = append(doc.RespondentIDs, id)
		}
	}
	return doc
}

func isOtherOffice(p finding.Party) bool {
	_, isOffice := journal.ParseOffice(p.Unit)
	return isOffice
}

// overlapsLostWork reports whether finding f may be false because a database restore lost journal entries from its
// period. Work that was done can then appear undone, or appear to have been done later.
//
// It returns false for buck-passing, because the recorded handovers did happen even if other entries were lost.
func (d *District) overlapsLostWork(f *finding.Finding) bool {
	if f.Family == finding.BuckPassing {
		return false
	}
	return slices.ContainsFunc(d.ConfigLog.Epochs(), func(e configlog.Epoch) bool {
		return e.Cause.IsLoss() && e.Since.Before(f.To) && f.From.Before(e.At)
	})
}

// newFinding copies the language-independent fields of f into a [view.Finding]. The caller adds the title, the message
// and the names.
func newFinding(f *finding.Finding) view.Finding {
	return view.Finding{
		Indicator:      f.Indicator,
		Family:         f.Family,
		IndicatorSet:   f.IndicatorSet,
		At:             f.At,
		Since:          f.Since,
		From:           f.From,
		To:             f.To,
		WorkingSeconds: f.Lost.Seconds(),
		Count:          f.Count,
		Timer:          OrNull(f.Timer),
		Entries:        NonNil(f.Evidence),
		Parameters:     ParameterMap(f.Parameters),
		Asked:          []string{},
		Answers:        []view.Entry{},
	}
}

// ParameterMap converts a list of parameters to a map from name to value. The result is never nil.
func ParameterMap(list []indicator.Parameter) map[string]string {
	out := map[string]string{}
	for _, p := range list {
		out[p.Name] = p.Value
	}
	return out
}

// findingNamer looks up the display names of the officers, units and timers that are mentioned in a finding. It is
// passed to [finding.Finding.Explain].
type findingNamer struct {
	district *District
	machine  *procedure.Machine
	history  *history.History // the case's history, or nil
	passes   []finding.Pass   // the actions, such as returns, by which the finding's parties sent the case away
	at       time.Time        // when the finding arose
	isRoute  bool             // whether passes only show where the case went, and blame nobody
}

// withOffice adds display details to a party that is named in a finding. If p is an outside office, it sets p.Agency to
// the office's title and p.District to its district. Otherwise it returns p unchanged.
func (n findingNamer) withOffice(p finding.Party) finding.Party {
	if office, isOffice := journal.ParseOffice(p.Unit); isOffice && n.machine != nil {
		p.Agency = cmp.Or(n.officeTitle(p), office.Title(n.machine)).In(n.district.Lang)
		p.District = office.District
	}
	return p
}

// officeTitle returns the display title of an office in another district, for use in a finding. It returns the zero
// Text if p.District is empty.
//
// The title has the form "UNIT (DISTRICT)", because a case may ask several units of one district. The unit is left out
// if:
//
//   - p names no unit, or
//   - the finding says that the office ended an earlier case by a transfer or a withdrawal.
func (n findingNamer) officeTitle(p finding.Party) i18n.Text {
	if p.District == "" || n.district.TitleOf == nil {
		return i18n.Verbatim(p.District)
	}
	district := n.district.TitleOf(p.District)

	office, _ := journal.ParseOffice(p.Unit)
	endedEarlierCase := slices.ContainsFunc(n.passes, func(pass finding.Pass) bool {
		return pass.By.Unit == p.Unit && (pass.Kind == loop.Transfer || pass.Kind == loop.Withdrawal)
	})
	if office.Name == "" || endedEarlierCase {
		return district
	}

	unit := i18n.Verbatim(office.Name)
	if n.district.UnitTitleOf != nil {
		unit = n.district.UnitTitleOf(p.District, office.Name, n.at)
	}
	return i18n.T("%s (%s)", unit, district)
}

// Party returns the display name of an officer, a unit or an outside office. If p has both an officer and a unit, the
// result has the form "Alice (Land office)".
func (n findingNamer) Party(p finding.Party) i18n.Text {
	if p.District != "" {
		return n.officeTitle(p)
	}
	if office, isOffice := journal.ParseOffice(p.Unit); isOffice && n.machine != nil {
		return i18n.Verbatim(n.district.officeLabel(office, n.machine, n.history))
	}

	title := i18n.Verbatim(n.district.UnitTitleAt(p.Unit, n.at))
	officer := n.district.OfficerAt(p.Officer, n.at)

	// The receiver of a transfer is a whole district. Name the sender's district too, so that the reader can see when
	// the case comes back to it.
	isTransfer := func(pass finding.Pass) bool { return pass.Kind == loop.Transfer && pass.By.Unit == p.Unit }

	switch {
	case n.isRoute && slices.ContainsFunc(n.passes, isTransfer):
		return i18n.T("%s (%s)", title, n.district.Title())
	case p.Officer == "":
		return title
	case p.Unit == "":
		return i18n.Verbatim(officer)
	}
	return i18n.T("%s (%s)", officer, title)
}

// respondent returns the display name of a party that is asked to explain a finding. A unit responds through its
// current head, so a unit is shown as "Land office (head: Bob)".
func (n findingNamer) respondent(p finding.Party) string {
	d := n.district
	name := n.Party(p).In(d.Lang)
	id := d.respondentID(p)
	if id == p.Officer {
		return name
	}
	return d.tr("%s (head: %s)", name, d.officer(id))
}

// respondentID returns the ID of the officer who should explain a finding that names party p. That is p.Officer if set,
// and otherwise the current head of p's unit. The result is "" if the unit has no head or no longer exists.
func (d *District) respondentID(p finding.Party) string {
	org := d.Organisation()
	unit := org.Unit(org.CurrentUnit(p.Unit))
	if p.Officer != "" || unit == nil {
		return p.Officer
	}
	return unit.Head
}

// Timer returns the title of the named timer. A name that the procedure does not declare is taken to mean the timer of
// the current step.
func (n findingNamer) Timer(name string) i18n.Text {
	if k := n.machine.Timer(name); k != nil {
		return k.Title
	}
	return i18n.T("step time limit")
}

// Zone returns the district's time zone.
func (n findingNamer) Zone() calendar.Zone { return n.district.Calendar().Zone() }
