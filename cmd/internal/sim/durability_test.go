package sim

import (
	"slices"
	"time"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/view"
)

// durability is the invariant that an acknowledged command survives and takes effect once, unless a restore declares it
// lost. No case number is issued twice. The newest backup contains everything that was acknowledged before it.
type durability struct {
	acknowledged []acknowledgement
	// numbers are all case numbers that were ever issued, with the id of their case.
	numbers map[string]string
}

// acknowledgement is a command with the entry that it made.
type acknowledgement struct {
	*write
	district string
	entry    view.Entry
}

func isSameEntry(a, b view.Entry) bool {
	return a.Seq == b.Seq && a.At.Equal(b.At) && a.Kind == b.Kind && a.Event == b.Event && a.Command == b.Command
}

// hasEntry reports whether the journal of a case has an entry.
func hasEntry(c *view.CaseDetail, e view.Entry) bool {
	return c != nil && int64(len(c.History)) >= e.Seq && isSameEntry(c.History[e.Seq-1], e)
}

func (d *durability) afterStep(w *world) {
	for _, wr := range w.accepted() {
		if wr.caseID != "" {
			d.acknowledge(w, wr)
		}
	}
	for _, a := range d.acknowledged {
		switch {
		case w.survives(a.index) && !hasEntry(w.cases[w.labels[a.caseID]], a.entry):
			w.fail("the acknowledged command %q is lost", a.step)
		case w.restored == w.index && !w.survives(a.index) && !isDeclaredLost(w, a):
			w.fail("no epoch declares the loss of %q", a.step)
		}
	}
	for _, c := range w.cases {
		if id, ok := d.numbers[c.Number]; ok && id != c.ID && c.Parent == nil {
			w.fail("the number %s is issued twice", c.Number)
		}
		d.numbers[c.Number] = c.ID
	}
	if w.step().action() == "backup" {
		d.checkBackup(w)
	}
}

func (d *durability) acknowledge(w *world, wr *write) {
	c := w.cases[w.labels[wr.caseID]]
	if c == nil || c.Seq < wr.seq {
		w.fail("the acknowledged command %q has no entry", wr.step)
	}
	if first := wr.first; first != nil && w.survives(first.index) {
		if wr.caseID != first.caseID || wr.seq != first.seq {
			w.fail("the command %q has an effect again when it is repeated", wr.step)
		}
		return
	}
	d.acknowledged = append(d.acknowledged, acknowledgement{wr, c.District, c.History[wr.seq-1]})
}

// isDeclaredLost reports whether a command was sent during a period that an epoch of its district declares as lost. An
// epoch begins after each restore.
func isDeclaredLost(w *world, a acknowledgement) bool {
	return slices.ContainsFunc(w.answersFor(a.district).Epochs, func(e view.Epoch) bool {
		return !e.Since.After(a.entry.At) && !e.At.Before(a.entry.At.Truncate(time.Second))
	})
}

func (d *durability) checkBackup(w *world) {
	if len(w.backups) == 0 {
		if !w.isUnapproved {
			w.fail("there is no backup")
		}
		return
	}
	newest := w.backups[len(w.backups)-1]
	if newest.index != w.index {
		return
	}
	eng, st := w.openEngine(newest.path, cli.ReadOnly)
	defer st.Close()
	for _, a := range d.acknowledged {
		if c, err := eng.Operator().Case(w.ctx, a.caseID); w.survives(a.index) && (err != nil || !hasEntry(&c, a.entry)) {
			w.fail("the newest backup lacks the command %q: %v", a.step, err)
		}
	}
}

func (*durability) atEnd(*world) {}
