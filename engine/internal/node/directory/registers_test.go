package directory_test

import (
	"context"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/register"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/store"
)

// interruptedRegisters calls a function after each Append, before the caller learns its result.
type interruptedRegisters struct {
	store.Registers
	afterAppend func()
}

func (r *interruptedRegisters) Append(
	ctx context.Context, district string, after int64, records []store.RegisterRecord,
) error {
	defer r.afterAppend()
	return r.Registers.Append(ctx, district, after, records)
}

// The cache is cleared when the database was rolled back. What was read or written before that must stay out of it.
func TestARegisterFromBeforeTheCacheWasClearedIsNotCached(t *testing.T) {
	city := VirtualCity(t)
	interrupted := &interruptedRegisters{Registers: city.Store}
	registers := directory.NewRegisters(interrupted, 0)
	interrupted.afterAppend = registers.ClearCache

	state, err := registers.Get(t.Context(), "ward")
	Must(t, err)
	token := register.Evidence(register.TokenKind, "1", register.Credential{Officer: "an"})
	records, err := state.RecordsForEvidence([]register.Record{token}, "operator", Monday.Add(time.Hour))
	Must(t, err)
	_, err = registers.Append(t.Context(), state, records)
	Must(t, err)

	if cached := registers.Cached("ward"); cached != nil {
		t.Errorf("the register is cached at position %d", cached.Position)
	}
}
