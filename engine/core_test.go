package engine_test

import (
	"context"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
)

// Type inference lets another program call a method whose arguments it cannot name. With Client.Core, that would
// turn any officer's client into the operator's.
func TestOtherProgramsCannotReachTheCore(t *testing.T) {
	eng, err := engine.Open(t.Context(), engine.Config{Store: memory.New(memory.Config{Virtual: true})})
	if err != nil {
		t.Fatal(err)
	}
	officer := eng.As(engine.Identity{District: "ward", Officer: "an"})
	for name, reach := range map[string]func(){
		"Engine.Core": func() { callWithZero(eng.Core) },
		"Client.Core": func() { beginWithZeros(t.Context(), officer.Core) },
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if text, _ := recover().(string); !strings.Contains(text, "only for motcua's own packages") {
					t.Errorf("the call was not stopped: %q", text)
				}
			}()
			reach()
		})
	}
}

func callWithZero[K, R any](f func(K) R) { f(*new(K)) }

func beginWithZeros[K, M, R any](ctx context.Context, f func(context.Context, K, M) (context.Context, R, error)) {
	_, _, _ = f(ctx, *new(K), *new(M))
}
