package behaviour

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// A parent and its children end and are reopened at random, and their messages are delivered late. In the end, parent
// and children must agree about each other's state, every moment must be charged once, and the audit must reproduce
// each entry.
func TestParentAndChildrenStayConsistentAfterRandomReopenings(t *testing.T) {
	seen, runs := map[string]int{}, 0
	rapid.Check(t, func(r *rapid.T) {
		f := newCaseTree(t)
		w := &erring{City: f.City, r: r, now: Monday, cases: []string{f.id}}
		for range 30 {
			switch oneOf(w, "step", "child", "child", "child", "work", "correct", "correct", "pass") {
			case "child":
				n := rapid.IntRange(0, len(f.parent().Children)-1).Draw(r, "child")
				err := f.tryInChild(n, oneOf(w, "move", "agree", engine.Reopen, "agree", "object"), w.now)
				if !errors.Is(err, errs.ErrRefused) {
					w.must(err)
				}
				if oneOf(w, "deliver", true, true, false) {
					w.must(w.RunOnce(r.Context()))
				}
			case "work":
				w.act(f.id, func(event string) bool {
					return slices.Contains([]string{"sign", "decline", "give", "withdraw"}, event)
				})
			case "correct":
				w.act(f.id, func(event string) bool { return event == engine.Reopen || event == engine.Confirm })
				w.act(f.id, func(event string) bool { return event == engine.Confirm || event == engine.Decline })
			case "pass":
				w.pass(oneOf(w, "time", time.Hour, 25*time.Hour, 73*time.Hour))
			}
		}
		w.pass(time.Minute)

		parent := f.parent()
		for i, known := range parent.Children {
			child := f.child(i)
			if known.Outcome != child.Outcome || child.State == "recalled" && !parent.Ended() && !known.IsDropped() {
				r.Fatalf("the parent in %s knows child %d as %+v, but it is in %s", parent.State, i, known, child.State)
			}
			if known.IsDropped() {
				seen["dropped"]++
			}
		}
		for _, e := range f.Entries("ward", f.id) {
			if e.Kind == journal.Reopened && e.Child.ID != "" {
				seen["return"]++
			}
			if slices.ContainsFunc(e.Notices, func(n journal.ChildNotice) bool { return n.Reopens }) {
				seen["children reopened"]++
			}
		}
		w.checkTime(f.id)
		if report := w.report(); report.Cases.Received != 1 || (report.Cases.Due.Open() == 1) != (!parent.Ended() && parent.State != "collect") {
			r.Fatalf("the case in %s is counted as %+v", parent.State, report.Cases)
		}
		w.must(w.RunOnce(r.Context())) // Advance has not flagged the new findings
		written := len(f.DistrictLog("ward")) + len(f.DistrictLog("police"))
		w.must(AnotherNode(t, forgetful{f.Store}, nil).RunOnce(r.Context()))
		if len(f.DistrictLog("ward"))+len(f.DistrictLog("police")) != written {
			r.Fatalf("a repeated message has an effect: %s", EntryKinds(f.Entries("ward", f.id)))
		}
		verdict, err := audit.Replay(r.Context(), w.Store, audit.Options{})
		if w.must(err); !verdict.OK {
			r.Fatalf("audit: %+v", *verdict.FirstDiscrepancy)
		}
		runs++
	})
	for what, enough := range map[string]int{"return": 30, "children reopened": 30, "dropped": 300} {
		if runs >= enough && !t.Failed() && seen[what] == 0 {
			t.Errorf("no history has %q: %v", what, seen)
		}
	}
}

// forgetful is a store that has lost how far messages between cases were delivered, as after a crash.
type forgetful struct{ store.Store }

const deliveryCursor = "deliver"

func (s forgetful) Cursor(ctx context.Context, district, reader string) (int64, error) {
	if reader == deliveryCursor {
		return 0, nil
	}
	return s.Store.Cursor(ctx, district, reader)
}

func (s forgetful) Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error) {
	all, err := s.Store.Cursors(ctx, districts...)
	for _, cursors := range all {
		delete(cursors, deliveryCursor)
	}
	return all, err
}

func (s forgetful) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	heads, err := s.Store.Districts(ctx, names...)
	for i := range heads {
		heads[i].Delivered = 0
	}
	return heads, err
}

func (s forgetful) SetCursor(ctx context.Context, district, reader string, from, to int64) error {
	if reader == deliveryCursor {
		return nil
	}
	return s.Store.SetCursor(ctx, district, reader, from, to)
}
