package errmap_test

import (
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/store"
)

// Wrap gives the error a kind, a message and a hint for users. The store's error remains its cause.
func ExampleWrap() {
	err := errmap.Wrap(store.ErrFull)

	mapped, _ := errors.AsType[*errs.Error](err)
	fmt.Println(mapped.Text().EN)
	fmt.Println(errors.Is(err, errs.ErrConflict), errors.Is(err, store.ErrFull))
	// Output:
	// today's case numbers are used up; open the case tomorrow
	// true true
}
