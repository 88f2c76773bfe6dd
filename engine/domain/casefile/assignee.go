package casefile

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// RoleUnit identifies a role within a unit, such as the inspectors of the highways office. Such a pair is also called a
// post.
type RoleUnit struct{ Role, Unit string }

// LastUnit returns the ID of the unit to which the case was most recently assigned in the given role. It returns "" if
// the case has never been assigned in that role, or if that unit disowned the case. Package decider uses the result to
// choose a unit when the case comes back to the role and the command names no unit.
func (f *FoldState) LastUnit(role string) string {
	for i := range f.lastUnits {
		if f.lastUnits[i].Role == role {
			return f.lastUnits[i].Unit
		}
	}
	return ""
}

// forgetDisowningUnit clears the last unit of the assignee's role if transition e says that the case is somebody
// else's; see [procedure.Competent]. Call it before c.Assignee is updated from e.
func (c *Case) forgetDisowningUnit(e *journal.Entry) {
	competent := journal.FindFieldValue(e.Data, procedure.Competent)
	if !e.Rules.AvoidsDisowningUnit() || competent == nil || competent.IsRemoval() {
		return
	}
	isOfAssignee := func(last RoleUnit) bool { return last.Role == c.Assignee.Role }
	c.Fold.lastUnits = slices.DeleteFunc(c.Fold.lastUnits, isOfAssignee)
}

// ReceivingUnit returns the ID of the unit that received the application for c, which is the first unit of
// [ReceivingPosts]. It returns "" if there is no such unit, as when the applicant or a parent case opened c.
func ReceivingUnit(m *procedure.Machine, org *organisation.Timeline, c *Case) string {
	if posts := ReceivingPosts(m, org, c); len(posts) > 0 {
		return posts[0].Unit
	}
	return ""
}

// ReceivingPosts returns the roles and units that count as having received the application for c. Normally an officer
// opened the case, and the result is each role and unit that entitled the officer to do so. The result is empty if the
// applicant or a parent case opened c.
//
// If c was transferred from another district, or was opened at another district's front desk, no officer of this
// district opened it. The result is then every role and unit of this district that could have opened it.
func ReceivingPosts(m *procedure.Machine, org *organisation.Timeline, c *Case) []RoleUnit {
	if district, _ := c.TakenInBy(); district != "" || c.CameByTransfer() {
		return deskPosts(m, org.At(c.Opened))
	}

	var posts []RoleUnit
	for _, made := range c.Fold.Actions {
		if made.Event == journal.EventOpen {
			posts = append(posts, OpeningPosts(m, org.At(c.Opened), made.Person)...)
		}
	}
	return posts
}

// OpeningPosts returns the posts that entitle the given person to open a case of procedure m. The result is empty if
// the person holds no such post in org.
func OpeningPosts(m *procedure.Machine, org *organisation.View, person string) (posts []RoleUnit) {
	for _, role := range m.Open.By {
		for _, unit := range org.BoundUnits(m.Name, role) {
			if org.HasRole(person, unit, role) {
				posts = append(posts, RoleUnit{role, unit})
			}
		}
	}
	return posts
}

// MayGoTo reports whether the case may be forwarded to the given unit. The caller must check separately that the unit
// has a suitable role. MayGoTo returns false if:
//
//   - the unit already has the case;
//   - the unit is in another district, and so is written "district:unit"; or
//   - the case is assigned to its unit without a particular role ([organisation.AnyRole]). For example, another
//     district's request for an opinion must stay in the unit that was asked.
func (c *Case) MayGoTo(unit string) bool {
	return unit != c.Assignee.Unit && !strings.Contains(unit, ":") && c.Assignee.Role != organisation.AnyRole
}

// TakenInBy identifies the officer who opened the case, if the applicant applied at the front desk of a district other
// than the case's own. It returns the IDs of that district and that officer. Both are "" for any other case.
func (c *Case) TakenInBy() (district, officer string) {
	if len(c.Fold.Actions) == 0 || c.Fold.Actions[0].Event != journal.EventOpen {
		return "", ""
	}

	district, officer, isElsewhere := strings.Cut(c.Fold.Actions[0].Person, ":")
	if !isElsewhere {
		return "", ""
	}
	return district, officer
}

// deskPosts returns every role and unit in org whose officers may open a case of procedure m.
func deskPosts(m *procedure.Machine, org *organisation.View) (posts []RoleUnit) {
	for _, role := range m.Open.By {
		for _, unit := range org.BoundUnits(m.Name, role) {
			posts = append(posts, RoleUnit{role, unit})
		}
	}
	return posts
}

// LastHandover is the latest handover between two units or offices, in either direction.
type LastHandover struct {
	loop.Handover
	Returns int // how often the two have sent the case back to each other
}

// recordHandover records that the journal entry numbered seq passed the case from one unit or office to another. A
// handover that sends the case back is also added to f.Returns.
func (f *FoldState) recordHandover(h journal.Handover, seq int64) {
	pair := loop.PairOf(h.From, h.To)
	i := slices.IndexFunc(f.Handovers, func(last LastHandover) bool { return loop.PairOf(last.From, last.To) == pair })
	if i < 0 {
		i = len(f.Handovers)
		f.Handovers = append(f.Handovers, LastHandover{})
	}

	last := &f.Handovers[i]
	last.Handover = loop.Handover{Seq: seq, From: h.From, To: h.To}
	if h.ReturnNumber > 0 {
		last.Returns++
		AddToList(&f.Returns, last.Handover)
	}
}

// LastOfficer records which officer last had the case in a role and unit, so that the case can go back to the same
// officer. Officer is "" if that officer has since been taken off the case.
type LastOfficer struct {
	RoleUnit
	Officer string
}

// rememberOfficer records which officer the case is leaving (e.HeldBy), so that it can go back to them when it returns
// to the same role and unit. It forgets the officer instead if they released the case, lost the role or were barred.
// While the case waits for the applicant, an assignment records the new officer, who is forgotten only if the case is
// released while they have it.
//
// Call it before c.Assignee is updated from e.
func (c *Case) rememberOfficer(e *journal.Entry) {
	// Do not forget the officer while the case waits for the applicant, whom any officer at the counter may serve.
	isWaiting := c.Wait == procedure.WaitsForApplicant || c.Supplied
	mayDrop := e.Kind == journal.Released || e.Kind == journal.Reorganised ||
		e.Kind == journal.Recomputed || e.Kind == journal.Excluded
	isDropped := mayDrop && !isWaiting && c.Assignee.Officer != "" && e.Assignee.Officer == ""
	post, officer := RoleUnit{c.Assignee.Role, c.Assignee.Unit}, e.HeldBy
	if isWaiting && e.Rules.AssignsWhileWaiting() {
		if e.Kind == journal.Assigned {
			officer = e.Assignee.Officer
		}
		isRemembered := slices.Contains(c.Fold.LastOfficers, LastOfficer{post, c.Assignee.Officer})
		isDropped = isRemembered && e.Kind == journal.Released
	}
	if officer == "" && !isDropped {
		return
	}

	others := slices.DeleteFunc(c.Fold.LastOfficers, func(last LastOfficer) bool { return last.RoleUnit == post })
	c.Fold.LastOfficers = append(others, LastOfficer{post, officer})
}
