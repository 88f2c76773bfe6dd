package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides who has access to a case of a confidential procedure. Those officers are the case's readers, and
// its journal names them.
//
// When the case reaches a unit, the officers who have had the step's role there ever since the case was opened become
// readers. Other officers must be admitted explicitly. A reader keeps access until they lose the role or are excluded
// (barred from the case). A change to the organisation can therefore remove a reader, but never add one. Being a head
// or a reader's substitute gives no access.

// Readers returns the sorted ids of the officers who have access to the confidential case c at the time now. It returns
// nil if c is not confidential or has not been opened.
func Readers(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, now time.Time) []string {
	if !m.Confidential || !c.Started() {
		return nil
	}
	d := env{m: m, org: org, c: c}
	d.setView(calendar.Later(now, c.At))
	return d.readers()
}

// MayAdmit reports whether the given person may now grant another officer access to the confidential case c. Any
// officer who has access can grant it. So can an auditor, if nobody with access is available; see [journal.EventAdmit]
// for the details.
func MayAdmit(m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, person string, now time.Time) bool {
	at := calendar.Later(now, c.At)
	d := env{m: m, org: org, c: c, cmd: &Command{Actor: person}}
	d.setView(at)
	return d.mayAdmit(person, at)
}

// readers returns the ids of the officers who have access to the case, as of d.view.
func (d *env) readers() []string {
	return slices.DeleteFunc(d.view.People(), func(person string) bool { return !d.isOpenTo(person) })
}

// isOpenTo reports whether the rules of confidentiality give person access to the case. In a confidential case, an
// officer must have been granted access, must have kept the role for which it was granted, and must not be barred.
//
// These rules restrict only officers, so the result is true for any other actor, such as the applicant. It is also true
// if the case is not confidential or not yet opened.
func (d *env) isOpenTo(person string) bool {
	if !d.m.Confidential || !d.c.Started() || !journal.IsOfficer(person) {
		return true
	}
	return !d.c.IsExcluded(person) && d.hasGrant(person)
}

// hasGrant reports whether officer was given access to the confidential case, and has kept the role for which it was
// given. It ignores exclusions.
func (d *env) hasGrant(officer string) bool {
	return slices.ContainsFunc(d.c.Fold.Grants, func(g casefile.Grant) bool {
		return g.Officer == officer && d.hasKeptRole(g)
	})
}

// isShutOut reports whether officer is barred from the case or has no access to it. Such an officer may not work on a
// confidential case, even as the substitute of somebody who has access.
func (d *env) isShutOut(officer string) bool {
	return d.c.IsExcluded(officer) || !d.isOpenTo(officer)
}

// hasHadSinceOpening reports whether the officer has held the given post without a break since the case was opened. If
// the unit replaced a dissolved unit, time in the old unit counts too. Automatic access to a confidential case requires
// this, so that nobody gains access by being appointed later.
func (d *env) hasHadSinceOpening(officer string, post casefile.RoleUnit) bool {
	atOpening := d.org.At(d.c.Opened)
	return slices.ContainsFunc(atOpening.BoundUnits(d.m.Name, post.Role), func(unit string) bool {
		isSameOrForerunner := unit == post.Unit || slices.Contains(d.view.Successors(unit), post.Unit)
		if !isSameOrForerunner || !atOpening.HasRole(officer, unit, post.Role) {
			return false
		}
		return d.hasKeptRole(casefile.Grant{
			Reader: journal.Reader{Officer: officer, Role: post.Role, Unit: unit}, Since: d.c.Opened,
		})
	})
}

// hasPost reports whether officer has the role post.Role in post.Unit or, if that unit was dissolved, in a unit that
// succeeded it.
func hasPost(org *organisation.View, officer string, post casefile.RoleUnit) bool {
	has := func(unit string) bool { return org.HasRole(officer, unit, post.Role) }
	return has(post.Unit) || slices.ContainsFunc(org.Successors(post.Unit), has)
}

// hasKeptRole reports whether g, a grant of access to a confidential case, is still valid. The officer must have had
// the role in g without a break since g.Since. Checking only the present role is not enough, because an officer id that
// was removed and added again may belong to somebody else.
func (d *env) hasKeptRole(g casefile.Grant) bool {
	for recorded := d.org.NextChange(g.Since); !recorded.IsZero(); recorded = d.configLogRecordAfter(recorded) {
		then := d.org.At(recorded.Add(calendar.Tick)) // a configuration change applies only after its own timestamp
		if then.Position() > d.view.Position() {
			break
		}
		if !hasPost(then, g.Officer, casefile.RoleUnit{Role: g.Role, Unit: g.Unit}) {
			return false
		}
	}
	return true
}

// nameReaders sets e.Readers to the officers who gain access to a confidential case through the new journal entry e.
// Access is granted when the case is opened, changes state or is forwarded, when an officer is explicitly added as a
// reader, and when the exclusion of an officer of the current step is lifted. emit calls nameReaders for every entry
// of a confidential case.
func (d *env) nameReaders(e *journal.Entry) {
	e.Readers = nil
	switch {
	case e.Kind == journal.Opened:
		d.nameFirstReaders(e)
	case e.Kind == journal.Admitted:
		d.addReaders(e, d.asReader(e.Officer)...)
	case e.Kind.ChangesState() || e.Kind == journal.Forwarded || e.Kind == journal.Lifted:
		d.nameReadersOfAssignee(e)
	}
}

// nameFirstReaders decides who has access to a new confidential case, and records them in its opening entry e. Access
// goes to all holders of these posts:
//
//   - each post that entitles the opening officer to open the case;
//   - the post to which the case is first assigned.
//
// Officers who are barred from the case are left out.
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

	// An officer may open the case as a substitute for a colleague (e.For). The substitute gets access too, because
	// they have entered all the case's data and must print the receipt.
	if journal.IsOfficer(e.For) {
		d.addReaders(e, d.asReader(e.Actor)...)
	}
}

// nameReadersOfAssignee adds to e.Readers the officers who gain access to a confidential case when entry e hands it
// over. They are the officers with the new assignee's unit and role, unless that access is already recorded.
//
// Officers who got the role after the case was opened are left out, because a change to the organisation must never
// give access.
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

// addReaders appends readers to e.Readers, skipping duplicates and officers who are barred from the case.
func (d *env) addReaders(e *journal.Entry, readers ...journal.Reader) {
	for _, reader := range readers {
		isLifted := e.Kind == journal.Lifted && e.Officer == reader.Officer
		isBarred := d.c.IsExcluded(reader.Officer) && !isLifted
		if !isBarred && !slices.Contains(e.Readers, reader) {
			e.Readers = append(e.Readers, reader)
		}
	}
}

// servesProcedure reports whether officers with the given role in the given unit take part in the case's procedure.
// That is so if the procedure has that role and the district has given it to the unit. A procedure may qualify a role
// with a department, as in "head@finance", and the plain role "head" then matches too.
func (d *env) servesProcedure(held, unit string) bool {
	return slices.ContainsFunc(d.m.Roles, func(role procedure.Named) bool {
		rank, _ := procedure.SplitRole(role.Name)
		matches := role.Name == held || rank == held
		return matches && slices.Contains(d.view.BoundUnits(d.m.Name, role.Name), unit)
	})
}

// asReader returns the grants to record when an officer is given access to a confidential case. A grant is tied to a
// role, and lapses when the officer loses that role. There is one grant for each of the officer's roles in the
// procedure.
//
// If the officer has no role in the procedure, their other roles in handling cases are used instead. If there are none,
// the result is empty and the officer cannot be given access.
func (d *env) asReader(officer string) []journal.Reader {
	var inProcedure, others []journal.Reader
	for _, unit := range d.view.Units() {
		for _, member := range unit.Officers {
			if member.ID != officer {
				continue
			}

			for _, role := range member.Roles {
				switch {
				case organisation.IsBuiltInRole(role): // such as auditor; these roles do no work on cases
				case d.servesProcedure(role, unit.ID):
					inProcedure = append(inProcedure, journal.Reader{Officer: officer, Role: role, Unit: unit.ID})
				default:
					others = append(others, journal.Reader{Officer: officer, Role: role, Unit: unit.ID})
				}
			}
		}
	}

	// Prefer the roles in the procedure, so that an officer who loses them does not keep access through an unrelated
	// role. The fallback is for an officer who gets access without such a role, such as a substitute who opens the
	// case.
	if len(inProcedure) > 0 {
		return inProcedure
	}
	return others
}

// mayAdmit reports whether the given person may give another officer access to a confidential case. This is allowed
// for:
//
//   - any officer who already has access;
//   - an auditor, if nobody with access is left;
//   - an auditor, if the case is open and everybody with access is on leave.
func (d *env) mayAdmit(person string, now time.Time) bool {
	hasReaders := d.m.Confidential && d.c.Started()
	if !hasReaders || !journal.IsOfficer(person) || d.c.IsExcluded(person) {
		return false
	}
	if d.isOpenTo(person) {
		return true
	}

	// An auditor may step in only if no officer with access can act. Once the case has ended, an officer on leave still
	// counts as able to act.
	canAct := func(reader string) bool { return d.c.Ended() || d.view.AwayUntil(reader, now).IsZero() }
	return d.isAuditor(person) && !slices.ContainsFunc(d.readers(), canAct)
}

// isAuditor reports whether person is an auditor who may give an officer access to this confidential case. An auditor
// of this district must have had that role since the case was opened, so that nobody can be appointed just to get
// access. That restriction does not apply on the command line.
//
// An auditor of another district is written "district:id". This district has no list of those auditors, so isAuditor
// only checks that another district audits this one. The caller must have checked the person's role there.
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

	// Require the role to date from the opening, because otherwise an administrator could appoint an auditor just to
	// get access to this case.
	atOpening := d.org.At(d.c.Opened)
	return slices.ContainsFunc(atOpening.Units(), func(unit organisation.Unit) bool {
		post := casefile.Grant{
			Reader: journal.Reader{Officer: person, Role: organisation.Auditor, Unit: unit.ID}, Since: d.c.Opened,
		}
		return atOpening.HasRole(person, unit.ID, organisation.Auditor) && d.hasKeptRole(post)
	})
}

// admissible returns the officers whom the actor can give access to a confidential case. They are the officers who have
// no access yet, are not barred, and have a role in handling cases. The actor is never included.
func (d *env) admissible() []string {
	return slices.DeleteFunc(d.view.People(), func(officer string) bool {
		if officer == d.cmd.Actor || d.c.IsExcluded(officer) {
			return true
		}
		return d.isOpenTo(officer) || len(d.asReader(officer)) == 0
	})
}

// authoriseAdmit returns a refusal unless the actor may give another officer access to this confidential case, and
// there is an officer to admit. The string result (on whose behalf the actor acts) is always "", because this cannot be
// done on anybody's behalf.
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

// admitForm builds o, the form for giving an officer access to a confidential case. It adds a field at the top that
// selects the officer. The given error is returned unchanged.
func (d *env) admitForm(o *Option, refused error, _ time.Time) error {
	o.Fields = slices.Insert(o.Fields, 0, d.officerField(labelAdmitted, d.admissible()))
	return refused
}

// admit gives d.cmd.Officer access to a confidential case, and records this in journal entry e. It returns a refusal if
// that officer cannot be admitted; see admissible.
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

	textMayNotAdmit   = i18n.T("only an officer with access to this confidential case may grant access to others; if all such officers have left or are on leave, ask an auditor who was appointed before the case was opened, or an auditor from another district")
	textNobodyToAdmit = i18n.T("every officer who has a role in handling cases already has access to this case, or is excluded from it")
	textBadAdmitted   = i18n.T("choose another officer who has a role in handling cases, has no access to this case yet, and is not excluded from it")
)
