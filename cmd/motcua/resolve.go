package main

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// resolve replaces what the user typed with an id. It changes nothing if typed is empty or cannot be resolved.
func (s *session) resolve(ctx context.Context, noun engine.Noun, in engine.Scope, typed *string) error {
	if *typed == "" {
		return nil
	}
	id, err := s.Resolve(ctx, noun, in, *typed)
	if err == nil {
		*typed = id
	}
	return err
}

func (s *session) resolveDistrict(ctx context.Context, typed *string) error {
	return s.resolve(ctx, engine.NounDistrict, engine.Scope{}, typed)
}

// caseRef names a case. The district may be empty.
type caseRef struct{ district, id string }

func (s *session) resolveCase(ctx context.Context, ref *caseRef) error {
	if err := s.resolveDistrict(ctx, &ref.district); err != nil {
		return err
	}
	return s.resolve(ctx, engine.NounCase, engine.Scope{District: ref.district}, &ref.id)
}

// locate fills in the district of a resolved case, if it is empty.
func (s *session) locate(ctx context.Context, ref *caseRef) (err error) {
	if ref.district == "" {
		ref.district, err = s.DistrictOf(ctx, "", ref.id)
	}
	return err
}

func (s *session) resolveFilters(ctx context.Context, district, procedure, state, unit, officer *string) error {
	if err := s.resolveDistrict(ctx, district); err != nil {
		return err
	}
	return s.ResolveFilters(ctx, district, procedure, state, unit, officer)
}

// applyPlans parses the --at of a change, and records the district files that are planned up to then, so that their
// names can be resolved. It returns the zero time if typed is "".
func (s *session) applyPlans(ctx context.Context, typed string) (time.Time, error) {
	if typed == "" {
		return time.Time{}, nil
	}
	at, err := view.ParseInstant(typed, calendar.Vietnam)
	if err != nil {
		return at, err
	}
	return at, s.ApplyPlans(ctx, at)
}
