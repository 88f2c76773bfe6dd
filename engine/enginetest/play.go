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

// runLine does one line of a scenario and writes what came of it.
func (p *runner) runLine(ctx context.Context, l line) error {
	if !l.at.IsZero() && !p.asleep || l.verb == "sweep" {
		if err := p.engine.Advance(ctx, l.at); err != nil {
			return err
		}
		if err := p.printNewEntries(ctx); err != nil {
			return err
		}
	}
	switch {
	case l.verb == "sweep":
		return nil
	case l.verb == "load" && len(l.args) == 1:
		return p.printError(p.load(ctx, l.args[0]))
	case l.verb == "asleep" || l.verb == "awake":
		p.asleep = l.verb == "asleep"
		return nil
	case l.actor == "":
		return p.runQuery(ctx, l)
	}
	err := p.runCommand(ctx, l)
	var refused *engine.RefusedError
	switch {
	case errors.As(err, &refused):
		if err := p.printNewEntries(ctx); err != nil {
			return err
		}
		fmt.Fprintf(&p.out, "  refused %s: %s\n", refused.Refusal.Code, refused.Text())
		return nil
	case err != nil:
		return p.printError(err)
	}
	if !p.asleep {
		if err := p.engine.Settle(ctx); err != nil {
			return err
		}
	}
	return p.printNewEntries(ctx)
}

// printError writes down an error that is an answer.
func (p *runner) printError(err error) error {
	var known *engine.Error
	if errors.As(err, &known) {
		fmt.Fprintf(&p.out, "  not done: %s\n", strings.ReplaceAll(known.Text().String(), "\n", "; "))
		return nil
	}
	return err
}

// runCommand puts the command of a line to the engine.
func (p *runner) runCommand(ctx context.Context, l line) error {
	cmd := engine.Command{
		District: p.district, Event: l.verb, Actor: l.actor, At: l.at,
		Values: map[string]string{}, Documents: map[string]string{}, ChildUnits: map[string]string{}, Amounts: map[string]string{},
	}
	var o engine.Opening
	as := "case"
	for _, arg := range l.args {
		key, value, found := strings.Cut(arg, "=")
		if doc, ok := strings.CutPrefix(arg, "doc:"); ok {
			paper, err := p.engine.Receive(ctx, strings.NewReader("bytes of "+doc))
			if err != nil {
				return err
			}
			cmd.Documents[doc] = paper.ID
			continue
		}
		if !found && l.verb == casefile.EventErase {
			cmd.Lacks = []string{arg}
			continue
		}
		if !found {
			if l.verb != "open" || o.Procedure != "" {
				return fmt.Errorf("%q says nothing", arg)
			}
			o.Procedure = arg
			continue
		}
		switch key {
		case "as":
			as = value
		case "follows":
			c, err := p.caseByName(value)
			if err != nil {
				return err
			}
			o.Follows = c.id
		case "district":
			cmd.District = value
		case "applicant":
			o.Applicant = value
		default:
			if err := setArgument(&cmd, key, value); err != nil {
				return err
			}
		}
	}
	if l.verb == "open" {
		cmd.Event = ""
		o.Command = cmd
		answer, err := p.engine.OpenCase(ctx, o)
		if err == nil && p.caseByID(answer.Case) == nil {
			p.cases = append(p.cases, &namedCase{name: as, id: answer.Case, district: answer.District})
		}
		return p.printReplay(answer, err)
	}
	c, err := p.caseByName(l.caseName)
	if err != nil {
		return err
	}
	cmd.Case, cmd.District = c.id, c.district
	if l.verb == casefile.EventErase && len(cmd.Lacks) == 1 {
		answer, err := p.engine.Erase(ctx, cmd, cmd.Lacks[0])
		return p.printReplay(answer, err)
	}
	answer, err := p.engine.Do(ctx, cmd)
	return p.printReplay(answer, err)
}

// printReplay says when a command had been accepted before.
func (p *runner) printReplay(a engine.Answer, err error) error {
	if err == nil && a.Replayed {
		fmt.Fprintf(&p.out, "  answered before: %s\n", describe(&a.Entry))
	}
	return err
}

// setArgument gives a command one of its words.
func setArgument(cmd *engine.Command, key, value string) error {
	kind, name, _ := strings.Cut(key, ":")
	var err error
	switch {
	case key == "for":
		cmd.For = value
	case key == "unit":
		cmd.Unit = value
	case key == "officer":
		cmd.Officer = value
	case key == "id":
		cmd.ID = value
	case key == "expect":
		cmd.Expect, err = strconv.ParseInt(value, 10, 64)
	case key == "lacks":
		cmd.Lacks = strings.Split(value, ",")
	case kind == "unit":
		cmd.ChildUnits[name] = value
	case kind == "add":
		cmd.Amounts[name] = value
	default:
		cmd.Values[key] = value
	}
	return err
}

// caseByName returns a case by its name, the first one for "".
func (p *runner) caseByName(name string) (*namedCase, error) {
	for i := len(p.cases) - 1; i >= 0; i-- {
		if c := p.cases[i]; c.name == name || name == "" && i == 0 {
			return c, nil
		}
	}
	return nil, fmt.Errorf("no case %q yet", name)
}

func (p *runner) caseByID(id string) *namedCase {
	for _, c := range p.cases {
		if c.id == id {
			return c
		}
	}
	return nil
}

// audit folds every journal again: it gives the case that the engine shows.
func (p *runner) audit(ctx context.Context) error {
	for _, a := range p.cases {
		c := casefile.Case{ID: a.id, District: a.district}
		for e, err := range p.engine.Journal(ctx, a.district, a.id, 0) {
			if err == nil {
				err = casefile.Apply(&c, &e)
			}
			if err != nil {
				return fmt.Errorf("case %s: %w", a.name, err)
			}
		}
		if c.Seq == 0 {
			continue // a child that could not be opened
		}
		shown, err := p.engine.Case(ctx, a.district, a.id)
		if err != nil {
			return err
		}
		if shown.Seq != c.Seq || shown.State != c.State || shown.Holder != c.Holder || shown.Outcome != string(c.Outcome) {
			return fmt.Errorf("case %s: shown %d %s, folded %d %s", a.name, shown.Seq, shown.State, c.Seq, c.State)
		}
	}
	return nil
}

// charge writes the working time of a case, split by holder, up to now; the
// parts add up to the whole, or it fails.
func (p *runner) charge(ctx context.Context, c *namedCase) error {
	var ledger casefile.Ledger
	for e, err := range p.engine.Journal(ctx, c.district, c.id, 0) {
		if err != nil {
			return err
		}
		ledger.Step(&e)
	}
	now, err := p.engine.Now(ctx)
	if err != nil {
		return err
	}
	var sum time.Duration
	var parts []string
	for _, s := range ledger.Shares(p.calendar, now) {
		sum += s.Work
		who := formatHolder(casefile.Holder{Unit: s.Unit, Officer: s.Officer})
		if s.Wait != "" {
			who += " waiting for " + s.Wait
		}
		parts = append(parts, who+" "+formatMinutes(s.Work))
	}
	whole := ledger.Total(p.calendar, now)
	if sum != whole {
		return fmt.Errorf("shares add up to %v, not to %v", sum, whole)
	}
	fmt.Fprintf(&p.out, "  %s; whole %s\n", strings.Join(parts, ", "), formatMinutes(whole))
	return nil
}

// formatMinutes writes working time as clerks count it.
func formatMinutes(d time.Duration) string {
	// What the register changes takes effect a microsecond after its record.
	if d = d.Round(time.Millisecond); d%time.Minute != 0 {
		return d.String()
	}
	return fmt.Sprintf("%d min", d/time.Minute)
}
