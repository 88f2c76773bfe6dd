package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
)

// AccessChange tells an officer, before they act on a confidential case, who will be able to read it afterwards. It
// reflects the input so far, so a choice of unit or branch can still change it.
type AccessChange struct {
	// Readers lists, in sorted order, the officers who would gain access.
	Readers []string
	// Requests lists the child cases that other offices would get. It is empty until the form is complete.
	Requests []journal.ChildRequest
	// Blockage describes the steps that nobody could do afterwards, or is nil.
	Blockage *Blockage
}

// newAccessChange returns the empty value for [Option.Access], or nil if option has none. An applicant gets none,
// because it would name the office's staff.
func (d *env) newAccessChange(option *Option) *AccessChange {
	events := []string{journal.EventForward, journal.EventRequestAsk, journal.EventExclude}
	changesAccess := option.Transition != nil || slices.Contains(events, option.Event) || len(d.cmd.Named) > 0
	if !d.m.Confidential || !changesAccess || !journal.IsOfficer(d.cmd.Actor) {
		return nil
	}
	return &AccessChange{}
}

// previewExclusions applies to the form's copy of an existing case the exclusions that the command would make, so that
// the form shows the right readers, confirmers and blocked steps.
func (d *decider) previewExclusions(option *Option, now time.Time) error {
	officers := d.namedAndConcerned()
	if !d.c.Started() || option.Access == nil || len(officers) == 0 {
		return nil
	}

	if err := d.bar(now, journal.Engine, officers...); err != nil {
		return err
	}
	option.Access.Blockage = d.blockageFrom(d.m.State(d.c.State), d.c.ExcludedOfficers())
	return nil
}

// previewArrival fills in option.Access for a transition that takes the case to next.assignee. Unlike a trial of the
// command, it also works while the form is incomplete.
func (d *env) previewArrival(option *Option, next transitionPlan) {
	if option.Access == nil {
		return
	}

	arrival := journal.Entry{Kind: journal.Opened, Actor: d.cmd.Actor, For: option.For, Assignee: next.assignee}
	var known []string
	if d.c.Started() {
		arrival.Kind = journal.Moved
		known = d.readers()
	}
	d.nameReaders(&arrival)
	option.Access.readTrial([]journal.Entry{arrival}, known)
	option.Access.Blockage = d.blockageFrom(next.to, d.c.ExcludedOfficers())
}

// readTrial sets a.Readers and a.Requests from the entries that the action would write, which include any automatic
// transitions that follow it. known lists the present readers.
func (a *AccessChange) readTrial(entries []journal.Entry, known []string) {
	a.Readers, a.Requests = nil, nil
	for i := range entries {
		for _, reader := range entries[i].Readers {
			if !slices.Contains(known, reader.Officer) {
				a.Readers = append(a.Readers, reader.Officer)
			}
		}
		for _, request := range entries[i].ChildRequests {
			if request.AtDesk == "" { // otherwise the case's own readers record the answer
				a.Requests = append(a.Requests, request)
			}
		}
	}
	a.Readers = slices.Compact(slices.Sorted(slices.Values(a.Readers)))
}
