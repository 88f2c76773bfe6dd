package enginetest

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
)

// runLine runs one line of a scenario and prints the result.
func (r *runner) runLine(ctx context.Context, l line) error {
	if !l.at.IsZero() && !r.asleep || l.verb == "sweep" {
		if err := r.engine.Advance(ctx, l.at); err != nil {
			return err
		}
		if err := r.printNewEntries(ctx); err != nil {
			return err
		}
	}
	switch {
	case l.verb == "sweep":
		return nil
	case l.verb == "load" && len(l.args) == 1:
		return r.printError(r.load(ctx, l.args[0]))
	case l.verb == "asleep" || l.verb == "awake":
		r.asleep = l.verb == "asleep"
		return nil
	case l.actor == "":
		return r.runQuery(ctx, l)
	}
	err := r.runCommand(ctx, l)
	var refused *engine.RefusedError
	switch {
	case errors.As(err, &refused):
		if err := r.printNewEntries(ctx); err != nil {
			return err
		}
		fmt.Fprintf(&r.out, "  refused %s: %s\n", refused.Refusal.Code, refused.Text())
		return nil
	case err != nil:
		return r.printError(err)
	}
	if !r.asleep {
		if err := r.engine.RunOnce(ctx); err != nil {
			return err
		}
	}
	return r.printNewEntries(ctx)
}

// printError prints an *engine.Error as the result of a line, and returns any other error.
func (r *runner) printError(err error) error {
	var known *engine.Error
	if errors.As(err, &known) {
		fmt.Fprintf(&r.out, "  not done: %s\n", strings.ReplaceAll(known.Text().String(), "\n", "; "))
		return nil
	}
	return err
}

// runCommand sends the command of a line to the engine.
func (r *runner) runCommand(ctx context.Context, l line) error {
	cmd := engine.Command{
		Event: l.verb, Actor: l.actor, At: l.at,
		Values: map[string]string{}, Documents: map[string]string{}, ChildUnits: map[string]string{}, Amounts: map[string]string{},
	}
	var o engine.Opening
	var seen int64 // the last entry that the actor has seen
	as, district := "case", r.district
	for _, arg := range l.args {
		key, value, found := strings.Cut(arg, "=")
		if doc, ok := strings.CutPrefix(arg, "doc:"); ok {
			attachment, err := r.client.Upload(ctx, strings.NewReader("bytes of "+doc))
			if err != nil {
				return err
			}
			cmd.Documents[doc] = attachment.ID
			continue
		}
		if !found && l.verb == engine.Erase {
			cmd.Field = arg
			continue
		}
		if !found {
			if l.verb != "open" || o.Procedure != "" {
				return fmt.Errorf("unexpected argument %q", arg)
			}
			o.Procedure = arg
			continue
		}
		switch key {
		case "as":
			as = value
		case "follows":
			c, err := r.caseByName(value)
			if err != nil {
				return err
			}
			o.Follows = c.id
		case "district":
			district = value
		case "applicant":
			o.Applicant = value
		case "received":
			o.Received = value
		case "expect":
			var err error
			if seen, err = strconv.ParseInt(value, 10, 64); err != nil {
				return err
			}
		default:
			setArgument(&cmd, key, value)
		}
	}
	if l.verb == "open" {
		cmd.Event = ""
		o.Command = cmd
		result, err := r.client.Within(district).OpenCase(ctx, o)
		if err != nil {
			return r.printReplay(result, err)
		}
		if r.caseByID(result.Case) == nil {
			r.cases = append(r.cases, &namedCase{name: as, id: result.Case, district: result.District})
		}
		return r.printReplay(result, err)
	}
	c, err := r.caseByName(l.caseName)
	if err != nil {
		return err
	}
	client := r.client.Within(c.district)
	if seen != 0 || cmd.Actor == engine.Program {
		reader := client.At(l.at)
		if seen != 0 {
			reader = client.AtEntry(c.id, seen)
		}
		read, err := reader.Case(ctx, c.id)
		if err != nil {
			return err
		}
		cmd.Base = read.Base
	}
	return r.printReplay(client.Do(ctx, c.id, cmd))
}

// printReplay prints the first answer if the command had been accepted before.
func (r *runner) printReplay(result engine.Result, err error) error {
	if err != nil {
		return err
	}
	if result.Replayed {
		fmt.Fprintf(&r.out, "  answered before: %s\n", r.describe(&result.Entry))
	}
	return nil
}

// setArgument sets the field of a command that key=value names.
func setArgument(cmd *engine.Command, key, value string) {
	kind, name, _ := strings.Cut(key, ":")
	switch {
	case key == "for":
		cmd.For = value
	case key == "unit":
		cmd.Unit = value
	case key == "officer":
		cmd.Officer = value
	case key == "id":
		cmd.ID = value
	case key == "lacks":
		cmd.Lacks = strings.Split(value, ",")
	case kind == "unit":
		cmd.ChildUnits[name] = value
	case kind == "add":
		cmd.Amounts[name] = value
	default:
		cmd.Values[key] = value
	}
}

// caseByName returns the latest case with a name, or the first case for "".
func (r *runner) caseByName(name string) (*namedCase, error) {
	for i := len(r.cases) - 1; i >= 0; i-- {
		if c := r.cases[i]; c.name == name || name == "" && i == 0 {
			return c, nil
		}
	}
	return nil, fmt.Errorf("no case %q yet", name)
}

func (r *runner) caseByID(id string) *namedCase {
	for _, c := range r.cases {
		if c.id == id {
			return c
		}
	}
	return nil
}

// audit checks that folding each journal gives the case that the engine lists, which it
// takes from the case's row.
func (r *runner) audit(ctx context.Context) error {
	for _, a := range r.cases {
		if !a.isOpened {
			continue
		}
		client := r.client.Within(a.district)
		c := casefile.Case{ID: a.id, District: a.district}
		for e, err := range client.Journal(ctx, a.id, 0) {
			if err != nil {
				return fmt.Errorf("case %s: %w", a.name, err)
			}
			if err := casefile.Apply(&c, &e); err != nil {
				return fmt.Errorf("case %s: %w", a.name, err)
			}
		}
		listed, err := client.Cases(ctx, engine.Query{IDs: []string{a.id}})
		if err != nil {
			return err
		}
		if len(listed.Cases) != 1 {
			return fmt.Errorf("case %s is listed %d times", a.name, len(listed.Cases))
		}
		shown := &listed.Cases[0]
		h := deref(shown.Holder)
		sameHolder := h.Unit == c.Holder.Unit && h.Role == c.Holder.Role && deref(h.Officer) == c.Holder.Officer
		if shown.Seq != c.Seq || shown.State != c.State || !sameHolder || deref(shown.Outcome) != string(c.Outcome) {
			return fmt.Errorf("case %s: shown %d %s, folded %d %s", a.name, shown.Seq, shown.State, c.Seq, c.State)
		}
	}
	return nil
}

// charge prints the working time of a case up to now, by holder. It fails unless the parts
// add up to the total.
func (r *runner) charge(ctx context.Context, c *namedCase) error {
	var ledger casefile.Ledger
	for e, err := range r.client.Within(c.district).Journal(ctx, c.id, 0) {
		if err != nil {
			return err
		}
		ledger.Step(&e)
	}
	now, err := r.engine.Now(ctx)
	if err != nil {
		return err
	}
	var sum time.Duration
	var parts []string
	for _, s := range ledger.Shares(r.calendar, now) {
		sum += s.Work
		holder := formatHolder(s.Unit, s.Officer, false)
		if s.Wait != "" {
			holder += " waiting for " + s.Wait
		}
		parts = append(parts, holder+" "+formatMinutes(s.Work))
	}
	whole := ledger.Total(r.calendar, now)
	if sum != whole {
		return fmt.Errorf("the shares add up to %v, not %v", sum, whole)
	}
	fmt.Fprintf(&r.out, "  %s; whole %s\n", strings.Join(parts, ", "), formatMinutes(whole))
	return nil
}

// formatMinutes formats working time in minutes, as clerks count it.
func formatMinutes(d time.Duration) string {
	// A change of the register takes effect a microsecond after its record.
	if d = d.Round(time.Millisecond); d%time.Minute != 0 {
		return d.String()
	}
	return fmt.Sprintf("%d min", d/time.Minute)
}
