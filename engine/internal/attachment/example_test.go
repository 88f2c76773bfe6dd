package attachment_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/attachment"
)

// Three engines share a store, but the third has been given other storage for its attachments.
func Example() {
	ctx, s, shared := context.Background(), memory.New(memory.Config{}), new(memory.Attachments)
	first := &attachment.Marked{Attachments: shared, Items: s}
	second := &attachment.Marked{Attachments: shared, Items: s}
	third := &attachment.Marked{Attachments: new(memory.Attachments), Items: s}
	if err := first.Mark(ctx, rand.Reader, false); err != nil {
		log.Fatal(err)
	}
	fmt.Println(second.Probe(ctx))
	fmt.Println(errors.Is(third.Probe(ctx), errs.ErrInvalid))
	// Output:
	// <nil>
	// true
}
