package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// inbox returns a line for each case that awaits an officer, the most urgent first. A case that keeps coming back gets
// a badge.
func (s *service) inbox(ctx context.Context, email string) (lines []string, err error) {
	work, err := s.officer(email).Cases(ctx, view.Query{Mine: email, Applicants: true, Data: true})
	if err != nil {
		return nil, err
	}

	for _, row := range work.Cases {
		line := fmt.Sprintf("%s: %s, %s", row.Application.Key, row.Applicant, row.Data.Text("site"))
		if row.Looping {
			line += fmt.Sprintf(" [in a loop ×%d]", row.Loops)
		}
		lines = append(lines, line)
	}
	return lines, nil
}

// claim gives a case to an officer who has picked it from their inbox. It returns the message to show to the officer.
func (s *service) claim(ctx context.Context, email, reference string) (string, error) {
	_, err := s.officer(email).Do(ctx, reference, engine.Command{Event: engine.Claim})
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		if refused.Detail.Code == errs.CodeNotYours {
			return "Somebody else is dealing with this application. Refresh your inbox.", nil
		}
		return refused.Detail.Reason, nil
	}
	if err != nil {
		return "", err
	}
	return "The application is yours.", nil
}
