package twins

import (
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/errs"
)

// The schedule law: it does not matter whether a change to a district is scheduled before somebody leaves, loses a role
// or takes leave, or is made at once. In the end, the same people have the same posts and the same leave. Each of those
// events is recorded before the change's day, but may itself be scheduled for that day or a later one.
//
// These differences are intended, and the stories avoid them:
//
//   - An appointment that a former ward makes before a scheduled merger ends with the merger, because only the province
//     gives posts in the new ward (wards.md, "While a merger is scheduled").
//   - If somebody else changes the very value that a scheduled file changes, such as a unit's head, the earlier change
//     stays (reference/districts.md, "Loading a district file").
//   - The head of a unit that a standard dissolves takes over its successor if that has no head then (same place).
//   - A former head without a role keeps list_reader (same place).
//   - A scheduled file is discarded if its author loses the right to load it (admin.LoadOptions.On).
func TestSchedule(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		if err := scheduleLaw(t, staffStories.Draw(rt, "story"), scheduleAhead); err != nil {
			rt.Fatal(err)
		}
	})
}

// scheduleLaw plays story on both roads, and returns how their ends differ. road plays the scheduled one.
func scheduleLaw(t *testing.T, story staffStory, road func(*staffProvince, staffStory) error) error {
	first, later := staffOpen(t, story), staffOpen(t, story)
	firstErr, laterErr := scheduleNothing(first, story), road(later, story)

	// A drawn change may be invalid, for example by leaving a role without an officer. Both roads must then refuse it.
	if errors.Is(firstErr, errs.ErrInvalid) && errors.Is(laterErr, errs.ErrInvalid) {
		return nil
	}
	if err := errors.Join(firstErr, laterErr); err != nil {
		return fmt.Errorf("made first: %v\nscheduled: %v", firstErr, laterErr)
	}
	if diff := cmp.Diff(first.staff(), later.staff()); diff != "" {
		return fmt.Errorf("the staff differs (-made first +scheduled):\n%s", diff)
	}
	return nil
}

// scheduleNothing makes the change at once, and then lets the events happen.
func scheduleNothing(p *staffProvince, story staffStory) error {
	if err := p.load(story.file(), 0); err != nil {
		return err
	}
	p.live(story.Events)
	return p.reach(staffLastDay)
}

// scheduleAhead schedules the change, and lets the events happen before its day.
func scheduleAhead(p *staffProvince, story staffStory) error {
	if err := p.load(story.file(), staffChangeDay); err != nil {
		return err
	}
	p.live(story.Events)
	return p.reach(staffLastDay)
}

func TestScheduleLawCatchesFileThatIsLoadedAsWrittenOnItsDay(t *testing.T) {
	loadsAsWritten := func(p *staffProvince, story staffStory) error {
		p.live(story.Events)
		return errors.Join(p.reach(staffChangeDay), p.load(story.file(), 0))
	}

	story := staffStory{Change: staffMerger, Events: []staffEvent{{Kind: staffLeaves, Officer: "b2"}}}
	if err := scheduleLaw(t, story, loadsAsWritten); err == nil {
		t.Error("the law passes, although the merger brings back an officer who has left")
	}
	if err := scheduleLaw(t, staffStory{Change: staffMerger}, loadsAsWritten); err != nil {
		t.Errorf("the law fails, although nothing happens before the merger: %v", err)
	}
}

func TestLastOfficerOfAUnitCanLeaveAfterItsScheduledEnd(t *testing.T) {
	departure := staffEvent{Kind: staffLeaves, Officer: "a4", On: staffChangeDay + 1}
	story := staffStory{Change: staffReorganisation, Dissolved: "archive", Events: []staffEvent{departure}}
	if err := scheduleLaw(t, story, scheduleAhead); err != nil {
		t.Error(err)
	}
}
