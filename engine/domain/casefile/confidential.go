package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
)

// Grant records that an officer was given access to a confidential case. Its Since field holds the time of the journal
// entry that gave the access.
type Grant struct {
	journal.Reader
	Since time.Time
}

// applyReaders adds to f.Grants the officers whom e allows to read a confidential case.
func (f *FoldState) applyReaders(e *journal.Entry) {
	for _, r := range e.Readers {
		f.Grants = append(f.Grants, Grant{r, e.At})
	}
}

// applyExclusion bars e.Officer from a confidential case. That officer may have been working on the case, so the
// assigned officer is updated from e too. Any reminder or request for an explanation to the barred officer is dropped,
// because they can no longer respond.
func (c *Case) applyExclusion(e *journal.Entry) {
	c.Fold.excluded = append(c.Fold.excluded, e.Officer)
	c.Assignee.Officer = e.Assignee.Officer
	c.Assignee.Returned = e.Assignee.Returned
	c.Assignee.AutoAssigned = e.Assignee.AutoAssigned
	c.Prompts = slices.DeleteFunc(c.Prompts, func(p Prompt) bool { return p.Officer == e.Officer })
}

// ExcludeBeforeOpening bars officers from a confidential case that is about to be opened, so that the decision on the
// opening can already leave them out. The opening's entry must record them, because applying it replaces the list.
func (c *Case) ExcludeBeforeOpening(officers []string) { c.Fold.excluded = officers }

// IsExcluded reports whether officer has been barred from this confidential case.
func (c *Case) IsExcluded(officer string) bool { return slices.Contains(c.Fold.excluded, officer) }

// ExcludedOfficers returns the IDs of the officers who are barred from this confidential case, or nil if there are
// none. The result is a copy, which the caller may keep.
func (c *Case) ExcludedOfficers() []string { return append([]string(nil), c.Fold.excluded...) }

// GrantedOfficers returns the sorted IDs of the officers who were given access to this confidential case, and are not
// barred from it. Some of them may have lost that access since, by losing their role.
func (c *Case) GrantedOfficers() []string {
	var officers []string
	for _, grant := range c.Fold.Grants {
		if !c.IsExcluded(grant.Officer) {
			officers = append(officers, grant.Officer)
		}
	}
	slices.Sort(officers)
	return slices.Compact(officers)
}
