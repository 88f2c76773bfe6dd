package casefile

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/loop"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// RoleUnit is a role in a unit, which is also called a post.
type RoleUnit struct{ Role, Unit string }

// LastUnit returns the unit that last held the case in a role, or "".
func (f *FoldState) LastUnit(role string) string {
	for i := range f.lastUnits {
		if f.lastUnits[i].Role == role {
			return f.lastUnits[i].Unit
		}
	}
	return ""
}

// ReceivingUnit returns the unit whose front desk received a case, or "" if the applicant or a
// parent opened it.
func ReceivingUnit(m *procedure.Machine, org *organisation.Timeline, c *Case) string {
	if posts := ReceivingPosts(m, org, c); len(posts) > 0 {
		return posts[0].Unit
	}
	return ""
}

// ReceivingPosts returns the roles and units in which the officer who opened a case did so.
// These need not ever hold it. There are none if the applicant or a parent opened it.
// If another district took the case in or transferred it, they are those of this district's own desk.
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

// OpeningPosts returns the roles and units in which a person may open a case of a procedure.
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

// MayGoTo reports whether a unit that is bound to a suitable role can receive a forward. The role of an opinion may be
// bound to a unit of another district too, but no forward crosses districts, and a request from another district stays
// in the unit that it names.
func (c *Case) MayGoTo(unit string) bool {
	return unit != c.Assignee.Unit && !strings.Contains(unit, ":") && c.Assignee.Role != organisation.AnyRole
}

// TakenInBy returns the district and the id of the officer who opened the case at the desk of another district. Both
// are "" for any other case.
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

// deskPosts returns all roles and units in which a district opens cases of a procedure.
func deskPosts(m *procedure.Machine, org *organisation.View) (posts []RoleUnit) {
	for _, role := range m.Open.By {
		for _, unit := range org.BoundUnits(m.Name, role) {
			posts = append(posts, RoleUnit{role, unit})
		}
	}
	return posts
}

// recordHandover makes the handover of entry seq the latest between its two parties, and keeps it if it is a return.
func (f *FoldState) recordHandover(h journal.Handover, seq int64) {
	latest := loop.Handover{Seq: seq, From: h.From, To: h.To}
	if h.ReturnNumber > 0 {
		f.Returns = append(f.Returns, latest)
	}

	for i, last := range f.Handovers {
		if loop.PairOf(last.From, last.To) == loop.PairOf(h.From, h.To) {
			f.Handovers[i] = latest
			return
		}
	}
	f.Handovers = append(f.Handovers, latest)
}

// LastOfficer is the officer who last held a case in a role and unit. The officer is "" if the case has lost them.
type LastOfficer struct {
	RoleUnit
	Officer string
}

// rememberOfficer records the officer of the role and unit that the entry leaves, or that the case has lost its officer
// there: they released it, lost the role or were excluded.
func (c *Case) rememberOfficer(e *journal.Entry) {
	// Nothing is recorded during a wait for the applicant, whom any officer at the counter may serve.
	isWaiting := c.Wait == procedure.WaitsForApplicant || c.Supplied
	mayDrop := e.Kind == journal.Released || e.Kind == journal.Reorganised || e.Kind == journal.Recomputed || e.Kind == journal.Excluded
	isDropped := mayDrop && !isWaiting && c.Assignee.Officer != "" && e.Assignee.Officer == ""
	if e.HeldBy == "" && !isDropped {
		return
	}

	post := RoleUnit{c.Assignee.Role, c.Assignee.Unit}
	others := slices.DeleteFunc(c.Fold.LastOfficers, func(last LastOfficer) bool { return last.RoleUnit == post })
	c.Fold.LastOfficers = append(others, LastOfficer{post, e.HeldBy})
}
