package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// A case of a confidential procedure is open only to its readers, whom its journal names. They are the
// officers who had had the role since the opening when the case reached their unit, and those who were
// admitted. Each is a reader while they keep that role and are not excluded. So a later change of the
// organisation can remove a reader, but never adds one. Rank gives nothing, and neither does standing in for
// a reader.

// Readers returns the ids of the officers who may read a confidential case at the given time, sorted. It
// returns nil if the case is not confidential or not opened.
func Readers(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, now time.Time) []string {
	if !m.Confidential || !c.Started() {
		return nil
	}
	d := env{m: m, org: org, c: c}
	d.setView(calendar.Later(now, c.At))
	return d.readers()
}

// MayAdmit reports whether a person may give [journal.EventAdmit] at the given time.
func MayAdmit(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, person string, now time.Time) bool {
	at := calendar.Later(now, c.At)
	d := env{m: m, org: org, c: c, cmd: &Command{Actor: person}}
	d.setView(at)
	return d.mayAdmit(person, at)
}

// readers returns the ids of the officers who may read the case under the current view of the organisation.
func (d *env) readers() []string {
	return slices.DeleteFunc(d.view.People(), func(person string) bool { return !d.isOpenTo(person) })
}

// isOpenTo reports whether confidentiality lets a person know of the case in their own right. It restricts only
// officers, and only once the case is opened.
func (d *env) isOpenTo(person string) bool {
	if !d.m.Confidential || !d.c.Started() || !journal.IsOfficer(person) {
		return true
	}
	if d.c.IsExcluded(person) {
		return false
	}
	return slices.ContainsFunc(d.c.Fold.Grants, func(g casefile.Grant) bool { return g.Officer == person && d.isKept(g) })
}

// isShutOut reports whether an officer may not work on the case even in the name of a reader.
func (d *env) isShutOut(officer string) bool {
	return d.c.IsExcluded(officer) || !d.isOpenTo(officer)
}

// hasHadSinceOpening reports whether an officer has had a post ever since the case was opened. At that time it
// may have been in a unit which the post's unit has succeeded.
func (d *env) hasHadSinceOpening(officer string, post casefile.RoleUnit) bool {
	atOpening := d.org.At(d.c.Opened)
	return slices.ContainsFunc(atOpening.BoundUnits(d.m.Name, post.Role), func(unit string) bool {
		isSameOrForerunner := unit == post.Unit || slices.Contains(d.view.Successors(unit), post.Unit)
		if !isSameOrForerunner || !atOpening.HasRole(officer, unit, post.Role) {
			return false
		}
		return d.isKept(casefile.Grant{Reader: journal.Reader{Officer: officer, Role: post.Role, Unit: unit}, Since: d.c.Opened})
	})
}

// hasPost reports whether an officer has the role of a post in its unit, or in a successor.
func hasPost(org *organisation.View, officer string, post casefile.RoleUnit) bool {
	has := func(unit string) bool { return org.HasRole(officer, unit, post.Role) }
	return has(post.Unit) || slices.ContainsFunc(org.Successors(post.Unit), has)
}

// isKept reports whether a reader has had their role without a break, from the grant until the current view. The
// role alone is not enough: an id that has left and is entered again may be somebody else's.
func (d *env) isKept(g casefile.Grant) bool {
	for recorded := d.org.NextChange(g.Since); !recorded.IsZero(); recorded = d.configLogRecordAfter(recorded) {
		then := d.org.At(recorded.Add(calendar.Tick)) // a record applies only after its own instant
		if then.Position() > d.view.Position() {
			break
		}
		if !hasPost(then, g.Officer, casefile.RoleUnit{Role: g.Role, Unit: g.Unit}) {
			return false
		}
	}
	return true
}

// nameReaders adds to the draft of a confidential case the officers whom it makes readers.
func (d *env) nameReaders(e *journal.Entry) {
	e.Readers = nil
	switch {
	case e.Kind == journal.Opened:
		d.nameFirstReaders(e)
	case e.Kind == journal.Admitted:
		d.addReaders(e, d.asReader(e.Officer)...)
	case e.Kind.ChangesState() || e.Kind == journal.Forwarded:
		d.nameReadersOfAssignee(e)
	}
}

// nameFirstReaders adds to an opening everybody in the posts in which the case is opened, and in the post of its
// first holder, unless they are excluded.
func (d *env) nameFirstReaders(e *journal.Entry) {
	posts := slices.Concat(
		casefile.OpeningPosts(d.m, d.view, e.Actor),
		casefile.OpeningPosts(d.m, d.view, e.For),
		[]casefile.RoleUnit{{Role: e.Assignee.Role, Unit: e.Assignee.Unit}},
	)
	for _, post := range posts {
		for _, officer := range d.view.OfficersInRole(post.Unit, post.Role) {
			d.addReaders(e, journal.Reader{Officer: officer, Role: post.Role, Unit: post.Unit})
		}
	}

	// A substitute who opens the case has entered everything, and must print the receipt.
	if journal.IsOfficer(e.For) {
		d.addReaders(e, d.asReader(e.Actor)...)
	}
}

// nameReadersOfAssignee adds to the draft the officers in the post of its holder who are not named yet. Whoever got
// that post after the opening is left out, because a change of the organisation must never add a reader.
func (d *env) nameReadersOfAssignee(e *journal.Entry) {
	post := casefile.RoleUnit{Role: e.Assignee.Role, Unit: e.Assignee.Unit}
	for _, officer := range d.view.OfficersInRole(post.Unit, post.Role) {
		reader := journal.Reader{Officer: officer, Role: post.Role, Unit: post.Unit}
		isNamed := slices.ContainsFunc(d.c.Fold.Grants, func(g casefile.Grant) bool { return g.Reader == reader })
		if !isNamed && d.hasHadSinceOpening(officer, post) {
			d.addReaders(e, reader)
		}
	}
}

// addReaders adds readers to the draft, except those that it has already and officers who are excluded.
func (d *env) addReaders(e *journal.Entry, readers ...journal.Reader) {
	for _, reader := range readers {
		if !d.c.IsExcluded(reader.Officer) && !slices.Contains(e.Readers, reader) {
			e.Readers = append(e.Readers, reader)
		}
	}
}

// servesProcedure reports whether a role or rank in a unit gives its holder a role of the procedure.
func (d *env) servesProcedure(held, unit string) bool {
	return slices.ContainsFunc(d.m.Roles, func(role procedure.Named) bool {
		rank, _ := procedure.SplitRole(role.Name)
		matches := role.Name == held || rank == held
		return matches && slices.Contains(d.view.BoundUnits(d.m.Name, role.Name), unit)
	})
}

// asReader returns the posts to which an officer's admission is tied: those with a role of the procedure or,
// if they have none, all in which they work on cases.
func (d *env) asReader(officer string) []journal.Reader {
	var inProcedure, others []journal.Reader
	for _, unit := range d.view.Units() {
		for _, member := range unit.Officers {
			if member.ID != officer {
				continue
			}

			for _, role := range member.Roles {
				switch {
				case organisation.IsBuiltInRole(role): // such as auditor, which does no work on cases
				case d.servesProcedure(role, unit.ID):
					inProcedure = append(inProcedure, journal.Reader{Officer: officer, Role: role, Unit: unit.ID})
				default:
					others = append(others, journal.Reader{Officer: officer, Role: role, Unit: unit.ID})
				}
			}
		}
	}

	// A reader keeps access while they keep any one of these posts. So the others are left out if possible, or an
	// officer who left the procedure would go on reading through an unrelated post. But an officer who has no role in
	// the procedure can still be admitted, or open the case as a substitute, and needs some other post to be tied to.
	if len(inProcedure) > 0 {
		return inProcedure
	}
	return others
}

// mayAdmit reports whether a person is a reader, or an auditor while no reader can act.
func (d *env) mayAdmit(person string, now time.Time) bool {
	hasReaders := d.m.Confidential && d.c.Started()
	if !hasReaders || !journal.IsOfficer(person) || d.c.IsExcluded(person) {
		return false
	}
	if d.isOpenTo(person) {
		return true
	}

	// Leave counts only while the case is open; see EventAdmit.
	canAct := func(reader string) bool { return d.c.Ended() || d.view.AwayUntil(reader, now).IsZero() }
	return d.isAuditor(person) && !slices.ContainsFunc(d.readers(), canAct)
}

// isAuditor reports whether a person is an auditor as [journal.EventAdmit] requires. The register does not name those of
// other districts, so for "district:id" it only checks that another district audits this one.
func (d *env) isAuditor(person string) bool {
	isOfOtherDistrict := func(id string) bool { return strings.Contains(id, ":") }
	if isOfOtherDistrict(person) {
		return slices.ContainsFunc(d.view.BoundUnits("", organisation.Auditor), isOfOtherDistrict)
	}

	if d.cmd.Channel == journal.ChannelCommandLine {
		return slices.ContainsFunc(d.view.Units(), func(unit organisation.Unit) bool {
			return d.view.HasRole(person, unit.ID, organisation.Auditor)
		})
	}

	// An administrator could appoint an auditor just to get at this case, so the post must date from its opening.
	atOpening := d.org.At(d.c.Opened)
	return slices.ContainsFunc(atOpening.Units(), func(unit organisation.Unit) bool {
		post := casefile.Grant{Reader: journal.Reader{Officer: person, Role: organisation.Auditor, Unit: unit.ID}, Since: d.c.Opened}
		return atOpening.HasRole(person, unit.ID, organisation.Auditor) && d.isKept(post)
	})
}

// admissible returns the officers whom the actor can admit: those who are no readers yet, are not excluded, and have
// a post to which the admission can be tied. Nobody admits themselves.
func (d *env) admissible() []string {
	return slices.DeleteFunc(d.view.People(), func(officer string) bool {
		if officer == d.cmd.Actor || d.c.IsExcluded(officer) {
			return true
		}
		return d.isOpenTo(officer) || len(d.asReader(officer)) == 0
	})
}

// authoriseAdmit checks that the actor may admit a reader. Nobody does so in another's name.
func (d *env) authoriseAdmit(now time.Time) (string, error) {
	switch {
	case !d.m.Confidential:
		return "", d.refuse(casefile.CodeNoSuchTransition, textNotConfidential)
	case d.cmd.For != "" || !d.mayAdmit(d.cmd.Actor, now):
		return "", d.refuse(casefile.CodeNotYours, textMayNotAdmit)
	case len(d.admissible()) == 0:
		return "", d.refuse(casefile.CodeNoSuchTransition, textNobodyToAdmit)
	}
	return "", nil
}

// admitForm puts the choice of the officer at the top of the form. refused is the refusal of the actor, or nil.
func (d *env) admitForm(o *Option, refused error, _ time.Time) error {
	o.Fields = slices.Insert(o.Fields, 0, d.officerField(labelAdmitted, d.admissible()))
	return refused
}

// admit completes and emits the draft of an admission.
func (d *decider) admit(e *journal.Entry) error {
	e.Kind = journal.Admitted
	e.Officer = d.cmd.Officer
	if !slices.Contains(d.admissible(), e.Officer) {
		return d.refuse(casefile.CodeNeeds, textBadAdmitted, casefile.OfficerName)
	}
	return d.emit(e)
}

var (
	labelAdmitted = i18n.T("Officer to grant access to")

	textMayNotAdmit   = i18n.T("only an officer who has access to this confidential case may grant access to others. If all those officers have left or are on leave, ask an auditor. The auditor must have been appointed before the case was opened, or belong to another district")
	textNobodyToAdmit = i18n.T("every officer who has a role in handling cases already has access to this case, or is excluded from it")
	textBadAdmitted   = i18n.T("choose another officer who has a role in handling cases, has no access to this case yet, and is not excluded from it")
)
