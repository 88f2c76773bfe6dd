package casefile

import (
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// checkInput puts what the command brings into the draft, checked against what the
// move needs: all there, well typed, nothing beyond what it or one of its
// branches lists; dates ahead where they must be; amounts that can be added.
func (d *decider) checkInput(e *Entry, mv *procedure.Move) error {
	if err := d.bring(e); err != nil {
		return err
	}
	if err := d.required(mv.Needs); err != nil {
		return err
	}
	for _, name := range d.brought(e) {
		if d.waive&WaiveNeeds == 0 && !listedAnywhere(mv, name) {
			return d.refuse(CodeNeeds, wordsNotNeeded(d.called(name)), name)
		}
	}
	if mustLieAhead(mv) {
		if err := d.ahead(e); err != nil {
			return err
		}
	}
	return d.amounts(mv)
}

// bring types the values and copies documents and lacks.
func (d *decider) bring(e *Entry) error {
	for i := range d.cmd.Inputs {
		g := &d.cmd.Inputs[i]
		if g.Name == procedure.NeedReason {
			if g.Commitment.IsZero() || !e.Reason.IsZero() {
				return d.refuse(CodeNeeds, wordsNotNeeded(d.called(g.Name)), g.Name)
			}
			e.Reason = g.Commitment
			continue
		}
		f := d.m.Field(g.Name)
		if f == nil || datumOf(e.Data, g.Name) != nil {
			return d.refuse(CodeNeeds, wordsNotNeeded(d.called(g.Name)), g.Name)
		}
		k, ok := typed(f, g)
		if !ok {
			return d.refuse(CodeNeeds, wordsIllTyped(f), g.Name)
		}
		e.Data = put(e.Data, k.Name, k, nameOfDatum)
	}
	for _, doc := range d.cmd.Documents {
		if d.m.Document(doc.Name) == nil || doc.Commitment.IsZero() || documentOf(e.Documents, doc.Name) != nil {
			return d.refuse(CodeNeeds, wordsNotNeeded(d.called(doc.Name)), doc.Name)
		}
		e.Documents = put(e.Documents, doc.Name, doc, nameOfDocument)
	}
	for _, name := range d.cmd.Lacks {
		if d.m.Document(name) == nil {
			return d.refuse(CodeNeeds, wordsNoDocument(name), name)
		}
	}
	e.Lacks = append(e.Lacks, d.cmd.Lacks...)
	slices.Sort(e.Lacks)
	e.Lacks = slices.Compact(e.Lacks)
	return nil
}

// required checks that the command carries all that is listed and not optional.
func (d *decider) required(needs []procedure.Need) error {
	if d.waive&WaiveNeeds != 0 {
		return nil
	}
	var missing []string
	for _, n := range needs {
		if !n.Optional && !d.carries(n.Name) {
			missing = append(missing, n.Name)
		}
	}
	if len(missing) > 0 {
		return d.refuse(CodeNeeds, d.wordsMissing(missing), missing...)
	}
	return nil
}

// carries reports whether the command brings something under a name.
func (d *decider) carries(name string) bool {
	if name == procedure.NeedLacks {
		return len(d.cmd.Lacks) > 0
	}
	return slices.ContainsFunc(d.cmd.Inputs, func(g Input) bool { return g.Name == name }) ||
		documentOf(d.cmd.Documents, name) != nil
}

// brought are the names of all that the command brings, in its own order.
func (d *decider) brought(e *Entry) []string {
	if len(e.Data)+len(e.Documents)+len(e.Lacks) == 0 && e.Reason.IsZero() {
		return nil
	}
	var names []string
	for i := range d.cmd.Inputs {
		names = append(names, d.cmd.Inputs[i].Name)
	}
	for i := range d.cmd.Documents {
		names = append(names, d.cmd.Documents[i].Name)
	}
	if len(d.cmd.Lacks) > 0 {
		names = append(names, procedure.NeedLacks)
	}
	return names
}

func listedAnywhere(mv *procedure.Move, name string) bool {
	if listed(mv.Needs, name) != nil || listed(mv.Contact, name) != nil {
		return true
	}
	return slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return listed(b.Needs, name) != nil })
}

// branchNeeds checks what the branch taken needs, and that nothing is brought
// that only another lists.
func (d *decider) branchNeeds() error {
	if d.waive&WaiveNeeds != 0 {
		return nil
	}
	if err := d.required(d.plan.branch.Needs); err != nil {
		return err
	}
	for i := range d.plan.move.Branches {
		for _, n := range d.plan.move.Branches[i].Needs {
			if d.carries(n.Name) && !d.plan.needs(n.Name) {
				return d.refuse(CodeNeeds, wordsNotNeeded(d.called(n.Name)), n.Name)
			}
		}
	}
	return nil
}

// mustLieAhead reports whether the dates that the move is given must be still to come.
func mustLieAhead(mv *procedure.Move) bool { return mv.Suspends != nil || apologises(mv) }

// apologises reports whether the move, or a branch of it, issues an apology.
func apologises(mv *procedure.Move) bool {
	return slices.Contains(mv.Issues, procedure.Apology) ||
		slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return slices.Contains(b.Issues, procedure.Apology) })
}

// ahead checks that the dates given end after now: a date at its 24:00.
func (d *decider) ahead(e *Entry) error {
	for i := range e.Data {
		k := &e.Data[i]
		past := false
		switch k.Value.Type {
		case procedure.Date:
			date, _ := calendar.ParseDate(k.Value.Text)
			past = date < d.cal.DateOf(e.At)
		case procedure.Instant:
			past = !k.Value.Time.After(e.At)
		}
		if past {
			return d.refuse(CodePastDate, wordsPast(d.called(k.Name)), k.Name)
		}
	}
	return nil
}

// Commitment is a salted digest that stands in the journal for a personal
// value or for the bytes of a document. The zero Commitment is none.
type Commitment [32]byte

// IsZero reports whether nothing is committed to.
func (c Commitment) IsZero() bool { return c == Commitment{} }

// Datum is a field with its value or, for a personal field, the commitment to
// it; exactly one of the two is set.
type Datum struct {
	Name       string
	Value      procedure.Value
	Commitment Commitment
}

// Document is a declared document with the commitment to its bytes.
type Document struct {
	Name       string
	Commitment Commitment
}

// Input is the datum as a command carries it.
func (d *Datum) Input() Input {
	g := Input{Name: d.Name, Text: d.Value.Text, Commitment: d.Commitment}
	switch d.Value.Type {
	case procedure.Integer, procedure.Money:
		g.Text = strconv.FormatInt(d.Value.Int, 10)
	case procedure.Boolean:
		g.Text = strconv.FormatBool(d.Value.Int == 1)
	case procedure.Instant:
		g.Text = d.Value.Time.Format(time.RFC3339Nano)
	}
	return g
}

// maxText bounds a value, in bytes.
const maxText = 4096

// typed reads a given value as its field's type; a personal one becomes its
// commitment, and its text, if there, is checked.
func typed(f *procedure.Field, g *Input) (Datum, bool) {
	k := Datum{Name: f.Name}
	if f.Personal {
		k.Commitment = g.Commitment
		if g.Text != "" {
			_, ok := parse(f, g.Text)
			return k, ok && !k.Commitment.IsZero()
		}
		return k, !k.Commitment.IsZero()
	}
	v, ok := parse(f, g.Text)
	k.Value = v
	return k, ok
}

// parse reads a text as a value of the field's type.
func parse(f *procedure.Field, text string) (procedure.Value, bool) {
	v := procedure.Value{Type: f.Type}
	if text == "" || len(text) > maxText || !utf8.ValidString(text) {
		return v, false
	}
	ok := true
	switch f.Type {
	case procedure.Integer, procedure.Money:
		n, err := strconv.ParseInt(text, 10, 64)
		v.Int, ok = n, err == nil && strconv.FormatInt(n, 10) == text
	case procedure.Boolean:
		if ok = text == "true" || text == "false"; text == "true" {
			v.Int = 1
		}
	case procedure.Date:
		_, ok = calendar.ParseDate(text)
		v.Text = text
	case procedure.Instant:
		at, err := time.Parse(time.RFC3339Nano, text)
		v.Time, ok = calendar.Truncate(at), err == nil
	case procedure.Enum:
		v.Text, ok = text, slices.Contains(f.Values, text)
	default:
		v.Text = text
	}
	return v, ok
}
