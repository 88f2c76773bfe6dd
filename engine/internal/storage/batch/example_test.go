package batch_test

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/internal/storage/batch"
	"github.com/motcua/motcua/engine/store"
)

func ExampleLoader() {
	cases := batch.NewLoader(memory.New(memory.Config{}))

	// Concurrent calls of Load are combined into one call to the store.
	loaded, err := cases.Load(context.Background(), store.Key{District: "hoa-binh", Case: uuid.New()})
	fmt.Println("exists:", loaded.Seq > 0, err)
	// Output: exists: false <nil>
}
