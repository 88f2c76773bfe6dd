package engine

import (
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Identity identifies the caller, as in Identity{District: "borough", Officer: "alice"}. The engine trusts it, so it
// must come from a sign-in. [auth.Identity] describes its fields.
type Identity = auth.Identity

// Channel is the entry point through which a command came, such as [auth.SignedIn].
type Channel = auth.Channel

// caller is the identity of a client.
type caller struct{ Identity }

// isOutsider reports whether the caller is a service that acts for no officer.
func (who caller) isOutsider() bool { return who.Service != nil && who.Officer == "" }

func (who caller) isApplicant() bool { return who.isOutsider() && who.Applicant != "" }

// actor returns the actor of the caller's commands.
func (who caller) actor() string {
	switch {
	case who.isApplicant():
		return Applicant
	case who.isOutsider():
		return Program
	}
	return who.Officer
}

// key names the caller within their district. All applicants of a service have the same key, because
// who they are is personal.
func (who caller) key() string {
	if who.Service == nil {
		return who.Officer
	}
	return "service:" + who.Service.Name + ":" + who.actor() // no officer's id has a colon
}

// person names the caller apart from all others, and an officer alike through every channel. It may be personal.
func (who caller) person() string {
	if who.isOutsider() {
		return who.District + "/" + who.key() + ":" + norm.NFC.String(who.Applicant)
	}
	return who.District + "/" + who.Officer
}

// covers reports whether the caller's service deals with the cases of a procedure.
func (who caller) covers(m *procedure.Machine) bool {
	return slices.Contains(who.Service.Procedures, m.Name) && !m.Confidential
}

// hasTask reports whether the caller's service does a task.
func (who caller) hasTask(task string) bool {
	return task != "" && slices.Contains(who.Service.Tasks, task)
}

// post is the post of a caller, from which their rights follow.
type post struct {
	districts.Post
	isOpen func(auth.Operation) bool // for a service, whether it may perform an operation at all
}

// reach returns the widest reach that r gives to this post.
func (p *post) reach(r *auth.Right) auth.Reach {
	if p.isOpen != nil && !p.isOpen(r.Operation) {
		return auth.ReachNothing
	}
	if p.KeepsLists && r.Operation == auth.OpCaseExternal {
		return auth.ReachDistrict
	}
	reach := auth.ReachNothing
	for _, c := range []struct {
		is    bool
		reach auth.Reach
	}{{p.IsOfficer, r.Officer}, {p.IsHead, r.Head}, {p.IsAuditor, r.Auditor}, {p.IsAdministrator, r.Administrator}} {
		if c.is {
			reach = max(reach, c.reach)
		}
	}
	return reach
}

// allows reports whether the post has right r for the data of officer.
func (p *post) allows(r *auth.Right, officer string) bool {
	reach := p.reach(r)
	own := p.Organisation != nil && (officer == "" || officer == p.Officer)
	return reach >= auth.ReachDistrict || reach >= auth.ReachOwn && own || reach == auth.ReachUnits && p.leads(officer)
}

// leads reports whether the post's holder heads a unit of officer, or a unit above one.
func (p *post) leads(officer string) bool {
	if p.Organisation == nil {
		return false
	}
	units := p.Organisation.Units()
	return slices.ContainsFunc(units, func(u organisation.Unit) bool {
		in := u.Head == officer || u.ListsOfficer(officer)
		return in && (u.Head == p.Officer || slices.ContainsFunc(units, func(above organisation.Unit) bool {
			return above.Head == p.Officer && p.Organisation.IsAbove(above.ID, u.ID)
		}))
	})
}
