package engine

import (
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Identity identifies the caller: an officer of a district, or a [Service] and whom it acts for. The engine trusts
// it, so it must come from a sign-in, such as that of package signin. The zero Identity may do nothing.
type Identity struct {
	District string
	// Officer is the id in the district's register.
	Officer string
	// Channel is recorded with each command. A program that embeds the engine leaves it empty.
	Channel Channel
	// Service is the calling program, or nil. It must not be changed afterwards.
	Service *Service `json:",omitempty"`
	// Applicant, in place of Officer, is the applicant for whom the Service acts: any id that is
	// unique to that person in the service. It is personal, and is kept as Opening.Applicant is.
	Applicant string `json:"-"`
}

// isOutsider reports whether the caller is a service that acts for no officer.
func (who *Identity) isOutsider() bool { return who.Service != nil && who.Officer == "" }

func (who *Identity) isApplicant() bool { return who.isOutsider() && who.Applicant != "" }

// actor returns the actor of the caller's commands.
func (who *Identity) actor() string {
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
func (who *Identity) key() string {
	if who.Service == nil {
		return who.Officer
	}
	return "service:" + who.Service.Name + ":" + who.actor() // no officer's id has a colon
}

// person names the caller apart from all others, and an officer alike through every channel. It may be personal.
func (who *Identity) person() string {
	if who.isOutsider() {
		return who.District + "/" + who.key() + ":" + norm.NFC.String(who.Applicant)
	}
	return who.District + "/" + who.Officer
}

// Service is a program with users of its own, such as a portal. It acts in one district, for one of these at a time,
// and each of its entries names both:
//
//   - For Identity.Officer it opens, moves, lists and reads cases as that officer may.
//   - For Identity.Applicant it opens cases, and makes the moves that are the applicant's. It sees
//     only the cases that a service of its name opened for that applicant; see [Client.Case].
//   - With neither, it is a worker for its Tasks, as the [Program]: it lists them with Query.Task,
//     and makes their moves. It sees only the cases that have come to one of them, and reads their
//     personal values only while they wait there.
//
// A service cannot see confidential cases, external cases or those of other procedures. It never audits
// or administers, whoever its officer is, and gets no report and no feed. It has no rights once another
// district continues its own, because nobody authorised it to act for that district's officers.
type Service struct {
	// Name is journalled with its commands, so it must not be personal. It must not be empty.
	Name string
	// Procedures names the procedures whose cases the service may access. Empty means none.
	Procedures []string
	// Tasks are the names of the tasks that it does.
	Tasks []string
	// ForOfficers lets it act for the officers who work on cases, but not for heads or their substitutes.
	ForOfficers bool
	// ForHeads lets it also act for the heads of units and their substitutes, and make the moves that
	// need a second person (not_by). Second factors and the separation of duties then rest on its own
	// sign-in, so give it only to a program that you trust as you would an identity provider.
	ForHeads bool
	// ForApplicants lets it act for applicants.
	ForApplicants bool
}

// covers reports whether the service deals with the cases of a procedure.
func (s *Service) covers(m *procedure.Machine) bool {
	return slices.Contains(s.Procedures, m.Name) && !m.Confidential
}

func (s *Service) does(task string) bool { return task != "" && slices.Contains(s.Tasks, task) }

// post is the post of a caller, from which their rights follow.
type post struct {
	districts.Post
	only []Operation // for a service, all that it may do
}

// reach returns the widest reach that r gives to this post.
func (p *post) reach(r *Right) Reach {
	if p.only != nil && !slices.Contains(p.only, r.Operation) {
		return ReachNothing
	}
	if p.KeepsLists && r.Operation == OpCaseExternal {
		return ReachDistrict
	}
	reach := ReachNothing
	for _, c := range []struct {
		is    bool
		reach Reach
	}{{p.IsOfficer, r.Officer}, {p.IsHead, r.Head}, {p.IsAuditor, r.Auditor}, {p.IsAdministrator, r.Administrator}} {
		if c.is {
			reach = max(reach, c.reach)
		}
	}
	return reach
}

// allows reports whether the post has right r for the data of officer.
func (p *post) allows(r *Right, officer string) bool {
	reach := p.reach(r)
	own := p.Organisation != nil && (officer == "" || officer == p.Officer)
	return reach >= ReachDistrict || reach >= ReachOwn && own || reach == ReachUnits && p.leads(officer)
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
