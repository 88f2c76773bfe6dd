package casefile

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// Commitment is a salted digest that represents a personal value or a document's bytes
// in the journal.
type Commitment [32]byte

// IsZero reports whether the commitment is unset.
func (c Commitment) IsZero() bool { return c == Commitment{} }

// Datum is a field with its value or, for a personal field, the commitment to its value.
// Exactly one of the two is set.
type Datum struct {
	Name       string
	Value      procedure.Value
	Commitment Commitment
}

// Input returns the datum as a command would carry it.
func (d *Datum) Input() Input {
	in := Input{Name: d.Name, Text: d.Value.Text, Commitment: d.Commitment}
	switch d.Value.Type {
	case procedure.Integer, procedure.Money:
		in.Text = strconv.FormatInt(d.Value.Int, 10)
	case procedure.Boolean:
		in.Text = strconv.FormatBool(d.Value.Int == 1)
	case procedure.Instant:
		in.Text = d.Value.Time.Format(time.RFC3339Nano)
	}
	return in
}

// Document is a document that a case has received. Commitment commits to the private list of its
// files and their names. A document without Files was received on paper.
type Document struct {
	Name       string
	Commitment Commitment
	Files      Files
}

// Files holds the commitments to the bytes of a document's files, in order. It is a string so that
// a Document can be copied and compared.
type Files string

// With returns the files with one more at the end.
func (f Files) With(file Commitment) Files { return f + Files(file[:]) }

// List returns the commitment to each file.
func (f Files) List() (files []Commitment) {
	for size := len(Commitment{}); len(f) >= size; f = f[size:] {
		files = append(files, Commitment([]byte(f[:size])))
	}
	return files
}

func findDatum(list []Datum, field string) *Datum {
	for i := range list {
		if list[i].Name == field {
			return &list[i]
		}
	}
	return nil
}

func findDocument(list []Document, name string) *Document {
	for i := range list {
		if list[i].Name == name {
			return &list[i]
		}
	}
	return nil
}

func nameOfDatum(d *Datum) string { return d.Name }

func nameOfDocument(d *Document) string { return d.Name }

// checkInput copies the command's input into the draft and checks it against the move.
// Everything required must be present and well typed, nothing may be present that
// neither the move nor a branch lists, dates must be in the future where the move
// demands it, and extensions must be allowed.
func (d *decider) checkInput(e *Entry, mv *procedure.Move) error {
	if err := d.copyInput(e); err != nil {
		return err
	}
	if err := d.checkRequired(mv.Needs); err != nil {
		return err
	}
	for _, name := range d.inputNames(e) {
		if d.waive&WaiveNeeds == 0 && !acceptsInput(mv, name) && !(d.c.hasExtraDocument(name) && takesExtraDocuments(d.m, d.c, mv)) {
			return d.refuseUnwanted(textNotNeeded(d.titleOf(name)), name)
		}
	}
	if needsFutureDates(mv) {
		if err := d.checkFutureDates(e); err != nil {
			return err
		}
	}
	return d.checkAmounts(mv)
}

// copyInput parses the command's values and copies them, its documents and its Lacks
// into the draft.
func (d *decider) copyInput(e *Entry) error {
	for i := range d.cmd.Inputs {
		in := &d.cmd.Inputs[i]
		if in.Name == procedure.NeedReason {
			if in.Commitment.IsZero() || !e.Reason.IsZero() {
				return d.refuseUnwanted(textNotNeeded(d.titleOf(in.Name)), in.Name)
			}
			e.Reason = in.Commitment
			continue
		}
		f := d.m.Field(in.Name)
		switch {
		case f == nil:
			return d.refuseUnwanted(textNoField(d.m, in.Name), in.Name)
		case findDatum(e.Data, in.Name) != nil:
			return d.refuse(CodeNeeds, textGivenTwice(f.Title), in.Name)
		case d.waive&WaiveNeeds == 0 && d.isForParent(in.Name):
			return d.refuseUnwanted(textNotNeeded(d.titleOf(in.Name)), in.Name)
		}
		datum, ok := parseInput(f, in)
		if !in.Fault.IsZero() {
			return d.refuse(CodeNeeds, textFault(f, in.Fault), in.Name)
		}
		if in.IsUnreadable {
			return d.refuse(CodeNeeds, textUnreadable(f), in.Name)
		}
		if !ok {
			return d.refuse(CodeNeeds, textIllTyped(f), in.Name)
		}
		e.Data = upsert(e.Data, datum.Name, datum, nameOfDatum)
	}
	for _, doc := range d.cmd.Documents {
		switch {
		case d.m.Document(doc.Name) == nil && !d.c.hasExtraDocument(doc.Name):
			return d.refuseUnwanted(textNoDocument(d.m, doc.Name), doc.Name)
		case findDocument(e.Documents, doc.Name) != nil:
			return d.refuse(CodeNeeds, textGivenTwice(d.titleOf(doc.Name)), doc.Name)
		case doc.Commitment.IsZero():
			return d.refuseUnwanted(textNotNeeded(d.titleOf(doc.Name)), doc.Name)
		}
		e.Documents = upsert(e.Documents, doc.Name, doc, nameOfDocument)
	}
	if err := d.copyExtraDocuments(e); err != nil {
		return err
	}
	for _, name := range d.cmd.Lacks {
		if d.m.Document(name) == nil && !d.c.hasExtraDocument(name) && findDocument(e.ExtraDocuments, name) == nil {
			return d.refuseUnwanted(textNoDocument(d.m, name), name)
		}
	}
	e.Lacks = append(e.Lacks, d.cmd.Lacks...)
	slices.Sort(e.Lacks)
	e.Lacks = slices.Compact(e.Lacks)
	return nil
}

// isForParent reports whether only a parent case may give a field, and the actor is none.
func (d *decider) isForParent(name string) bool {
	f := d.m.Field(name)
	return f != nil && f.FromParent && d.cmd.Actor != Parent
}

// checkRequired refuses the command if it lacks a need that is not optional.
func (d *decider) checkRequired(needs []procedure.Need) error {
	if d.waive&WaiveNeeds != 0 {
		return nil
	}
	var missing []string
	for _, n := range needs {
		if !n.Optional && !d.hasInput(n.Name) && !d.isSpared(n.Name) {
			missing = append(missing, n.Name)
		}
	}
	if len(missing) > 0 {
		return d.refuseMissing(missing...)
	}
	return nil
}

// hasInput reports whether the command carries anything under the name.
func (d *decider) hasInput(name string) bool {
	if name == procedure.NeedLacks {
		return len(d.cmd.Lacks) > 0
	}
	return slices.ContainsFunc(d.cmd.Inputs, func(in Input) bool { return in.Name == name }) ||
		findDocument(d.cmd.Documents, name) != nil
}

// inputNames returns the names of everything the command carries, in the command's
// order.
func (d *decider) inputNames(e *Entry) []string {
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

// acceptsInput reports whether the move or any of its branches lists the name.
func acceptsInput(mv *procedure.Move, name string) bool {
	return hasNeed(mv.Needs, name) || hasNeed(mv.Contact, name) ||
		slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return hasNeed(b.Needs, name) })
}

func hasNeed(needs []procedure.Need, name string) bool {
	return slices.ContainsFunc(needs, func(n procedure.Need) bool { return n.Name == name })
}

// checkBranchNeeds checks that the command carries what the chosen branch needs, and
// nothing that only another branch lists.
func (d *decider) checkBranchNeeds() error {
	if d.waive&WaiveNeeds != 0 {
		return nil
	}
	if err := d.checkRequired(d.plan.branch.Needs); err != nil {
		return err
	}
	for i := range d.plan.move.Branches {
		for _, n := range d.plan.move.Branches[i].Needs {
			if d.hasInput(n.Name) && !d.plan.needs(n.Name) {
				return d.refuseUnwanted(textNotNeeded(d.titleOf(n.Name)), n.Name)
			}
		}
	}
	return nil
}

// needsFutureDates reports whether the dates given with the move must be in the future.
func needsFutureDates(mv *procedure.Move) bool {
	return mv.Suspends != nil || mayIssue(mv, procedure.Apology)
}

// mayIssue reports whether the move or one of its branches issues the document.
func mayIssue(mv *procedure.Move, document procedure.IssuedDocument) bool {
	return slices.Contains(mv.Issues, document) ||
		slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return slices.Contains(b.Issues, document) })
}

// checkFutureDates checks that the draft's dates and instants are not in the past. A
// date lasts until its 24:00.
func (d *decider) checkFutureDates(e *Entry) error {
	for i := range e.Data {
		datum := &e.Data[i]
		past := false
		switch datum.Value.Type {
		case procedure.Date:
			date, _ := calendar.ParseDate(datum.Value.Text)
			past = date < d.cal.DateOf(e.At)
		case procedure.Instant:
			past = !datum.Value.Time.After(e.At)
		}
		if past {
			return d.refuse(CodePastDate, textPastDate(d.titleOf(datum.Name)), datum.Name)
		}
	}
	return nil
}

// checkAmounts checks the command's extensions. Each must name a timer that the move
// extends, be of the declared kind and not exceed the declared amount. All extended
// timers must be active.
func (d *decider) checkAmounts(mv *procedure.Move) error {
	for _, a := range d.cmd.Amounts {
		x := findExtension(mv, a.Clock)
		if x != nil && a.Until != 0 {
			continue // see amountUntil
		}
		if x == nil || a.Limit.Check() != nil || a.Limit.CutOff != 0 ||
			a.Limit.Unit.Kind() != x.Limit.Unit.Kind() || a.Limit.N > x.Limit.N {
			refusal := d.refuse(CodeClock, textBadAmount(d.titleOf(a.Clock), x), a.Clock)
			if x == nil {
				return refusal
			}
			return withArg(refusal, "limit", x.Limit.String())
		}
	}
	for i := range mv.Extends {
		if t := d.c.Timer(mv.Extends[i].Clock); t == nil || !t.Active {
			return d.refuse(CodeClock, textClockInactive(d.titleOf(mv.Extends[i].Clock)), mv.Extends[i].Clock)
		}
	}
	return nil
}

func findExtension(mv *procedure.Move, clock string) *procedure.Extension {
	for i := range mv.Extends {
		if mv.Extends[i].Clock == clock {
			return &mv.Extends[i]
		}
	}
	return nil
}

// maxTextBytes bounds the text of a value.
const maxTextBytes = 4096

// personalNumberDigits is the length of a personal identification number (Luật Căn cước 2023, art. 12).
const personalNumberDigits = 12

// parseInput converts an input to its field's type. A personal value becomes its
// commitment, and its text is checked if present.
func parseInput(f *procedure.Field, in *Input) (Datum, bool) {
	datum := Datum{Name: f.Name}
	if f.Personal {
		datum.Commitment = in.Commitment
		if in.Text != "" {
			_, ok := parseValue(f, in.Text)
			return datum, ok && !datum.Commitment.IsZero()
		}
		return datum, !datum.Commitment.IsZero()
	}
	v, ok := parseValue(f, in.Text)
	datum.Value = v
	return datum, ok
}

// parseValue parses text as a value of the field's type.
func parseValue(f *procedure.Field, text string) (procedure.Value, bool) {
	v := procedure.Value{Type: f.Type}
	if text == "" || len(text) > maxTextBytes || !utf8.ValidString(text) {
		return v, false
	}
	ok := true
	switch f.Type {
	case procedure.Integer, procedure.Money:
		n, err := strconv.ParseInt(text, 10, 64)
		isNegativeFee := n < 0 && f.Name == procedure.FeePaid && f.Type == procedure.Money
		v.Int = n
		ok = err == nil && strconv.FormatInt(n, 10) == text && !isNegativeFee
	case procedure.Decimal:
		v.Text, ok = procedure.ParseDecimal(text)
	case procedure.PersonalNumber:
		v.Text = text
		ok = len(text) == personalNumberDigits && strings.Trim(text, "0123456789") == ""
	case procedure.Boolean:
		ok = text == "true" || text == "false"
		if text == "true" {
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
