package attachment_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/service/attachment"
)

// Three engines share a store, but the third has been given other storage for its attachments.
func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	shared := new(memory.Attachments)
	first := &attachment.Marked{Attachments: shared, Store: db}
	second := &attachment.Marked{Attachments: shared, Store: db}
	third := &attachment.Marked{Attachments: new(memory.Attachments), Store: db}

	// The first engine writes a mark, which is a small file, to its attachment storage, and records the mark's name in
	// the store.
	if err := first.Mark(ctx, false); err != nil {
		log.Fatal(err)
	}

	// The second finds that mark among its own files, and the third does not.
	fmt.Println(second.Probe(ctx))
	fmt.Println(errors.Is(third.Probe(ctx), errs.ErrInvalid))
	// Output:
	// <nil>
	// true
}
