package city

import (
	"cmp"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// observation is what the simulated people know of a case at one moment. It is a copy.
type observation struct {
	Seq        int64 // 0 until the case is opened
	At, Opened time.Time
	Received   time.Time // on paper, or of the voided case that this one replaces; otherwise Opened
	State      string
	Outcome    procedure.Outcome
	// Holder, WaitsFor and Due are zero once the case has ended.
	Holder    casefile.Holder
	WaitsFor  procedure.WaitsFor
	Suspended bool
	// Due is the limit of the step. Once the applicant has supplied all papers, it is the first date of any clock.
	Due      time.Time
	Clocks   []casefile.Timer
	Children []casefile.Child
}

// catchUp applies the entries that were written since the last call to p.file. It reads the store, because a client
// would add what is due but not swept yet, and a document costs far more than the few new entries.
func (p *process) catchUp() error {
	for rec, err := range p.city.Store.Journal(p.city.ctx, p.district.name, uuid.MustParse(p.id), p.file.Seq) {
		var e casefile.Entry
		if err != nil {
			return err
		}
		_, e, err = casefile.DecodeEntry(rec.Bytes)
		if err != nil {
			return err
		}
		if err := casefile.Apply(&p.file, &e); err != nil {
			return err
		}
		if e.Kind == casefile.Reminded {
			p.reminders = append(p.reminders, e.At)
		}
		if e.Kind == casefile.Reorganised {
			p.reorganisedAt = e.At
		}
	}
	return nil
}

// read returns the case as it is written now.
func (p *process) read() (observation, error) {
	err := p.catchUp()
	f := &p.file
	v := observation{
		Seq: f.Seq, At: f.At, Opened: f.Opened, State: f.State, Outcome: f.Outcome, Suspended: f.Suspended(),
		Received: cmp.Or(f.Predecessor.Receipt, f.Arrived), Clocks: slices.Clone(f.Clocks), Children: slices.Clone(f.Children),
	}
	for i := range v.Clocks {
		v.Clocks[i].Pauses = slices.Clone(v.Clocks[i].Pauses)
	}
	if f.Ended() {
		return v, err
	}
	v.Holder, v.WaitsFor = f.Holder, f.Wait
	if f.Supplied {
		v.Due = casefile.StatusOf(p.Machine, f).Due
	} else if !f.Suspended() {
		v.Due = f.Visit.Due
	}
	return v, err
}

// allowed returns what an actor may do now.
func (p *process) allowed(actor, onBehalfOf string) []casefile.Option {
	p.must(p.catchUp())
	now, err := p.city.Engine.Now(p.city.ctx)
	p.must(err)
	return casefile.OptionsFor(p.Machine, p.timeline, &p.file, actor, onBehalfOf, calendar.Later(now, p.file.At))
}
