package organisation

import (
	"reflect"
	"slices"
	"strings"
)

// A district file that is scheduled for a later date lists the staff as it was when the file was written. This file
// brings such a list up to date with the departures, lost roles and leave that have been recorded since.

// Post is one place that a district file gives an officer: a role in a unit, or the headship of a unit.
type Post struct {
	Officer, Unit string
	Role          string // "" for the unit's head
}

// Posts returns every role and headship in f, in the order of the file.
func (f *File) Posts() (posts []Post) {
	for _, unit := range f.Units {
		if unit.Head != "" {
			posts = append(posts, Post{Officer: unit.Head, Unit: unit.ID})
		}
		for _, officer := range unit.Officers {
			for _, role := range officer.Roles {
				posts = append(posts, Post{officer.ID, unit.ID, role})
			}
		}
	}
	return posts
}

// PostsNotIn returns the posts of f that other lacks.
func (f *File) PostsNotIn(other *File) []Post {
	theirs := other.Posts()
	return slices.DeleteFunc(f.Posts(), func(p Post) bool { return slices.Contains(theirs, p) })
}

// WithoutLosses returns a copy of f without what the staff has lost between before and after. It leaves out:
//
//   - the officers who have left;
//   - a role that an officer no longer has in any unit, wherever f gives it;
//   - a role or a headship that an officer has given up in one unit, there or in the unit that succeeds it in f;
//   - leave that was cancelled.
//
// An officer who has moved to another unit with the same role has lost nothing, and neither has a head who now heads
// the unit's successor. The roles stay bound to their units, even if a post becomes vacant.
func (f *File) WithoutLosses(before, after *File) *File {
	g := f.withOwnStaff()
	g.Roles = nil // so that RemoveOfficer unbinds nothing
	for _, unit := range before.Units {
		for _, officer := range unit.Officers {
			if !after.HasOfficer(officer.ID) {
				g.RemoveOfficer(officer.ID)
			}
		}
	}
	g.Roles = f.Roles

	had, has := before.Posts(), after.Posts()
	for _, successor := range after.Units {
		for _, old := range successor.Succeeds {
			has = append(has, Post{Officer: successor.Head, Unit: old})
		}
	}
	for i := range g.Units {
		unit := &g.Units[i]
		if unit.isLost(Post{Officer: unit.Head}, had, has) {
			unit.Head = ""
		}
		if len(unit.Officers) == 0 { // see deleteAll
			unit.Officers = nil
		}
		for j := range unit.Officers {
			officer := &unit.Officers[j]
			officer.Roles = deleteAll(officer.Roles, func(role string) bool {
				return unit.isLost(Post{Officer: officer.ID, Role: role}, had, has)
			})
		}
	}

	g.Leave = deleteAll(g.Leave, func(l Leave) bool { return before.leaveLike(l) != nil && after.leaveLike(l) == nil })
	return g
}

// isLost reports whether post, which is in u, is one that its officer has lost. had and has are all posts before and
// after the loss. post.Unit is ignored.
func (u *Unit) isLost(post Post, had, has []Post) bool {
	count := func(posts []Post) (here, anywhere int) {
		for _, p := range posts {
			if p.Officer == post.Officer && p.Role == post.Role {
				anywhere++
				if u.continues(p.Unit) {
					here++
				}
			}
		}
		return here, anywhere
	}
	hadHere, hadAnywhere := count(had)
	hasHere, hasAnywhere := count(has)

	isGivenUpHere := hadHere > 0 && hasHere == 0
	if post.Role == "" { // a head may step down in order to head another unit
		return isGivenUpHere
	}
	return hasAnywhere < hadAnywhere && (hasAnywhere == 0 || isGivenUpHere)
}

// continues reports whether u is the unit with the given id, or succeeds such a unit of any district.
func (u *Unit) continues(id string) bool {
	return u.ID == id || slices.ContainsFunc(u.Succeeds, func(old string) bool {
		return old == id || strings.HasSuffix(old, ":"+id)
	})
}

// WithLeaveChanges returns a copy of f with the leave that was added or changed between before and after.
func (f *File) WithLeaveChanges(before, after *File) *File {
	g := f.withOwnStaff()
	for _, leave := range after.Leave {
		if !reflect.DeepEqual(before.leaveLike(leave), &leave) {
			g.Leave = deleteAll(g.Leave, func(l Leave) bool { return l.key() == leave.key() })
			g.AddLeave(leave)
		}
	}
	return g
}

// AddLeave adds leave to f, unless f lacks its officer, or has a leave of that officer that begins on the same day. It
// leaves out a substitute whom f lacks.
func (f *File) AddLeave(leave Leave) {
	if !f.HasOfficer(leave.Officer) || f.leaveLike(leave) != nil {
		return
	}
	if !f.HasOfficer(leave.Substitute) {
		leave.Substitute = ""
	}
	f.Leave = append(f.Leave, leave)
}

// leaveLike returns the leave in f that has the same officer and first day as other, or nil.
func (f *File) leaveLike(other Leave) *Leave {
	if i := slices.IndexFunc(f.Leave, func(l Leave) bool { return l.key() == other.key() }); i >= 0 {
		return &f.Leave[i]
	}
	return nil
}

// withOwnStaff returns a copy of f whose units, lists of officers and leave can be changed without changing f.
func (f *File) withOwnStaff() *File {
	g := *f
	g.Leave = slices.Clone(f.Leave)
	g.Units = slices.Clone(f.Units)
	for i := range g.Units {
		g.Units[i].Officers = slices.Clone(g.Units[i].Officers)
	}
	return &g
}

// deleteAll is like slices.DeleteFunc, but does not modify list. Like the parser of district files, it returns nil for
// an empty list, so that a merge sees no difference between the two.
func deleteAll[T any](list []T, isDeleted func(T) bool) (kept []T) {
	for _, item := range list {
		if !isDeleted(item) {
			kept = append(kept, item)
		}
	}
	return kept
}
