package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// eventsThatDecideNothing may be sent to several cases at once, even if another office has objected to one of them.
var eventsThatDecideNothing = []string{
	engine.Note, engine.Remind, engine.AskExplanation, engine.Claim, engine.Release, engine.Assign,
}

// checkNoObjections refuses a batch that would move a case past another office's objection or condition, perhaps unread.
func (f *commandFlags) checkNoObjections(ctx context.Context, s *session, typed []string) error {
	if slices.Contains(eventsThatDecideNothing, f.Event) {
		return nil
	}

	var objected []string
	for _, ref := range typed {
		stands, err := f.mustBeRead(ctx, s, ref)
		if err != nil && !errors.Is(err, errs.ErrCorrupt) { // DoEach reports the damage
			return err
		}
		if stands {
			objected = append(objected, ref)
		}
	}
	if len(objected) > 0 {
		return cli.BadInput("nothing was recorded, because another office has objected to %s or set a condition; read its words with motcua case show CASE, and run the command for each such case separately",
			strings.Join(objected, ", "))
	}
	return nil
}

func (f *commandFlags) mustBeRead(ctx context.Context, s *session, ref string) (bool, error) {
	id, err := s.Resolve(ctx, errs.NounCase, engine.Scope{Actor: f.Actor}, ref)
	if err != nil {
		return false, err
	}
	listed, err := s.Cases(ctx, view.Query{IDs: []string{id}})
	return slices.ContainsFunc(listed.Cases, func(c view.ListedCase) bool { return c.MustBeRead() }), err
}

// printObjections quotes other offices' standing objections to the case ref, and their conditions.
func (s *session) printObjections(ctx context.Context, ref string) error {
	doc, err := s.Case(ctx, ref)
	if err != nil {
		return err
	}

	out := render.NewPrinter(s.app.Lang)
	for _, child := range slices.Concat(doc.EarlierObjections, doc.Children) {
		if child.ObjectionStands {
			out.Line("%s", render.Objection(&child))
		}
	}
	out.Conditions(&doc)
	_, err = fmt.Fprint(s.app.Out, out.String())
	return err
}
