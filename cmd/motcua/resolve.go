package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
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

// resolveLeniently is like resolve, but for an unknown name it only prints the nearest matches. The engine then refuses
// the command, with a better explanation.
func (s *session) resolveLeniently(ctx context.Context, noun engine.Noun, in engine.Scope, typed *string) error {
	original := *typed
	err := s.resolve(ctx, noun, in, typed)
	unknown, ok := errors.AsType[*engine.Error](err)
	if !ok || unknown.Kind != engine.ErrNotFound {
		return err
	}
	*typed = original
	message := unknown.Text()
	if noun == engine.NounMove {
		message = unknown.Hint // the refusal names the move
	}
	if !message.IsZero() {
		fmt.Fprintln(s.app.Err, message.In(s.app.Lang))
	}
	return nil
}

func (s *session) resolveFilters(ctx context.Context, district, procedure, state, unit, officer *string) error {
	if err := s.resolveDistrict(ctx, district); err != nil {
		return err
	}
	return s.ResolveFilters(ctx, district, procedure, state, unit, officer)
}

// districtOrOnly resolves a district. If typed is empty, it returns the only district of the database.
func (s *session) districtOrOnly(ctx context.Context, typed string) (string, error) {
	if typed != "" {
		return s.Resolve(ctx, engine.NounDistrict, engine.Scope{}, typed)
	}
	all, err := s.Districts(ctx)
	switch {
	case err != nil:
		return "", err
	case len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return "", cli.BadInput("chưa nạp địa phương nào; nạp bằng motcua district load TỆP, hoặc tên một địa phương mẫu",
			"no district is loaded; load one with motcua district load FILE, or the name of a sample")
	}
	var titles []i18n.Text
	for i, name := range all {
		if i == 5 { // five examples are enough
			titles = append(titles, i18n.Verbatim("…"))
			break
		}
		n, err := s.Names(ctx, name)
		if err != nil {
			return "", err
		}
		titles = append(titles, n.District)
	}
	names := i18n.Join(titles, ", ")
	return "", cli.BadInput("có nhiều địa phương (%v); nêu --district", "there are several districts (%v); name one with --district", names)
}
