package engine

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/internal/tenant"
)

// onlyLogsOf returns the logs of an officer's ward, or nil if they may have a post in others too.
func (e *Engine) onlyLogsOf(ctx context.Context, who Identity) ([]string, error) {
	home, org, err := e.registry.WardOf(ctx, who.District)
	switch {
	case errors.Is(err, ErrNotFound):
		return []string{who.District}, nil
	case err != nil || tenant.MayBeDelegate(org, who.Officer):
		return nil, err
	}
	return append([]string{home}, org.Continues()...), nil
}
