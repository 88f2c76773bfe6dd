package city

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// observation is what the simulated people know of a case at one moment. It is a copy.
type observation struct {
	Seq        int64 // 0 until the case is opened
	At, Opened time.Time
	Received   time.Time // on paper, or of the voided case that this one replaces; otherwise Opened
	State      string
	Outcome    procedure.Outcome
	// Assignee, WaitsFor and Due are zero once the case has ended.
	Assignee  journal.Assignee
	WaitsFor  procedure.WaitsFor
	Suspended bool
	// Due is the limit of the step. Once the applicant has supplied all papers, it is the first date of any case timer.
	Due      time.Time
	Timers   []sla.Timer
	Children []casefile.Child
}

// entryOf reads the entry that a command has made.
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

// catchUp applies the entries that were written since the last call to p.file. It reads the store, because a client
// would add what is due but not swept yet, and a document costs far more than the few new entries.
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

		// The labels of idle need these instants, which the fold does not keep: a reminder brings in a shorter
		// threshold, and a new holder after a reorganisation starts afresh.
		switch entry.Kind {
		case journal.Reminded:
			p.reminders = append(p.reminders, entry.At)
		case journal.Reorganised:
			p.reorganisedAt = entry.At
		}
	}
	return nil
}

// read returns the case as it is written now.
func (p *process) read() (observation, error) {
	if err := p.catchUp(); err != nil {
		return observation{}, err
	}

	file := &p.file
	seen := observation{
		Seq:       file.Seq,
		At:        file.At,
		Opened:    file.Opened,
		Received:  cmp.Or(file.Predecessor.ReceivedAt, file.Arrived),
		State:     file.State,
		Outcome:   file.Outcome,
		Suspended: file.Suspended(),
		Timers:    slices.Clone(file.Timers),
		Children:  slices.Clone(file.Children),
	}
	// The observation is kept for comparison while later entries change p.file, so it needs its own copy of the pauses.
	for i := range seen.Timers {
		seen.Timers[i].Pauses = slices.Clone(seen.Timers[i].Pauses)
	}
	if file.Ended() {
		return seen, nil
	}

	seen.Assignee = file.Assignee
	seen.WaitsFor = file.Wait
	// Once the papers are supplied, the limit of the step is paused, because it was the applicant's time to answer. Due
	// is then the first date of a case timer. observe discards that date, but overdueTimers takes it as the step's
	// limit.
	if file.Supplied {
		seen.Due = casefile.StatusOf(p.Machine, file).Due
	} else if !file.Suspended() { // no step falls due during a suspension
		seen.Due = file.StepTimer.Due
	}
	return seen, nil
}

// allowed returns what an actor may do now.
func (p *process) allowed(actor, onBehalfOf string) []decider.Option {
	p.must(p.catchUp())
	now, err := p.city.Engine.Now(p.city.ctx)
	p.must(err)
	return decider.OptionsFor(p.Machine, p.timeline, &p.file, actor, onBehalfOf, calendar.Later(now, p.file.At))
}
