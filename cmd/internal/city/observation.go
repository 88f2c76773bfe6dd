package city

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// observation is a snapshot of a simulated case, on which its script bases decisions. Later journal entries do not
// change it.
type observation struct {
	Seq        int64 // 0 until the case is opened
	At, Opened time.Time
	// TurnBegan is when the step timer last started.
	TurnBegan time.Time
	Received  time.Time // when the application, or the voided case that this case replaces, was received
	State     string
	Outcome   procedure.Outcome
	// Assignee, WaitsFor and Due are zero once the case has ended.
	Assignee  journal.Assignee
	WaitsFor  procedure.WaitsFor
	Suspended bool
	// Due is the step's due time. A step that waits for the applicant's documents has no due time once they have all
	// arrived. In that situation:
	//
	//   - process.observe sets Due to zero.
	//   - process.read sets Due to the earliest due time of the case's timers.
	Due      time.Time
	Timers   []sla.Timer
	Children []casefile.Child
}

// entryOf reads from the store the journal entry that an accepted command has written.
func (c *City) entryOf(result engine.Result) (*journal.Entry, error) {
	for rec, err := range c.Store.Journal(c.ctx, result.District, uuid.MustParse(result.Case), result.Seq-1) {
		if err != nil {
			return nil, err
		}
		if rec.Seq == result.Seq {
			_, entry, err := journal.DecodeEntry(rec.Bytes)
			return &entry, err
		}
	}
	return nil, fmt.Errorf("case %s has no entry %d", result.Number, result.Seq)
}

// catchUp brings p.file, the simulation's copy of the case, up to date by applying the new entries of the case's
// journal.
//
// It reads the store directly, because an engine client would also apply timers that are due but have not fired yet. A
// client's response also costs far more than reading a few entries.
func (p *process) catchUp() error {
	for rec, err := range p.city.Store.Journal(p.city.ctx, p.district.name, uuid.MustParse(p.id), p.file.Seq) {
		if err != nil {
			return err
		}

		_, entry, err := journal.DecodeEntry(rec.Bytes)
		if err != nil {
			return err
		}
		if err := casefile.Apply(&p.file, &entry); err != nil {
			return err
		}
		p.noteStay(&entry)
		p.noteQueueTime(&entry)

		// Remember these times, because they determine when the engine should report the case as idle. Less idle time
		// is allowed after a reminder, and idle time restarts after a reorganisation.
		switch entry.Kind {
		case journal.Reminded:
			if len(entry.Heads) == 0 {
				p.reminders = append(p.reminders, entry.At)
			}
		case journal.Reorganised:
			p.reorganisedAt = entry.At
		}
	}
	return nil
}

// read applies the case's new journal entries to p.file, and returns a snapshot of the case. Unlike observe, it does
// not update p.latest.
func (p *process) read() (observation, error) {
	if err := p.catchUp(); err != nil {
		return observation{}, err
	}

	file := &p.file
	seen := observation{
		Seq:       file.Seq,
		At:        file.At,
		Opened:    file.Opened,
		TurnBegan: file.StepTimer.Started,
		Received:  cmp.Or(file.Predecessor.ReceivedAt, file.Arrived),
		State:     file.State,
		Outcome:   file.Outcome,
		Suspended: file.Suspended(),
		Timers:    slices.Clone(file.Timers),
		Children:  slices.Clone(file.Children),
	}
	// Copy the pauses too, because later entries change p.file while the snapshot is still in use.
	for i := range seen.Timers {
		seen.Timers[i].Pauses = slices.Clone(seen.Timers[i].Pauses)
	}
	if file.Ended() {
		return seen, nil
	}

	seen.Assignee = file.Assignee
	seen.WaitsFor = file.Wait
	// Once the applicant has supplied the requested documents, the step's timer is paused, because it measured the
	// applicant's time to answer. Use the earliest due time of the case's other timers instead.
	if file.Supplied {
		seen.Due = casefile.StatusOf(p.Machine, file).Due
	} else if !file.Suspended() { // no step falls due during a suspension
		seen.Due = file.StepTimer.Due
	}
	return seen, nil
}

// allowed returns the actions that the actor may take on the case now, as the engine's rules determine them. The
// onBehalfOf parameter names the person for whom the actor acts, or is "".
func (p *process) allowed(actor, onBehalfOf string) []decider.Option {
	p.must(p.catchUp())
	now, err := p.city.Engine.Now(p.city.ctx)
	p.must(err)
	return decider.OptionsFor(p.Machine, p.timeline, &p.file, actor, onBehalfOf, calendar.Later(now, p.file.At))
}
