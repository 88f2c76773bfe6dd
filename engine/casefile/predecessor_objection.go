package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/procedure"
)

// Objection says which office objected to an earlier case, and when. It has no reason, which may be personal.
type Objection struct {
	// ID is the id of the request that the office answered.
	ID string
	// Name is what the earlier case's procedure called the request.
	Name string
	// District and Unit were asked. Unit is "" if the request named none.
	District, Unit string
	// At is when the office objected.
	At time.Time
}

// standingObjections returns the case's standing objections, the last one for each name of a request and each unit.
// They include those of inherited that the case has not settled by asking again.
func (c *Case) standingObjections(inherited []Objection) (standing []Objection) {
	for _, objection := range inherited {
		if !c.hasAgreementTo(objection.Name) {
			standing = append(standing, objection)
		}
	}

	for i := range c.Children {
		child := &c.Children[i]
		if !c.Objects(child) {
			continue
		}

		// A unit that is asked again may object again. Both objections then stand, and the later one represents them.
		standing = slices.DeleteFunc(standing, func(earlier Objection) bool {
			return earlier.Name == child.Name && earlier.District == child.District && earlier.Unit == child.Unit
		})
		standing = append(standing, Objection{
			ID:       child.ID,
			Name:     child.Name,
			District: child.District,
			Unit:     child.Unit,
			At:       child.EndedAt,
		})
	}
	return standing
}

// hasAgreementTo reports whether an office has expressly agreed to a request of the given name.
func (c *Case) hasAgreementTo(name string) bool {
	return slices.ContainsFunc(c.Children, func(child Child) bool {
		return child.Name == name && child.isAnswer(procedure.Done) && !child.IsSilent && !child.IsDropped
	})
}
