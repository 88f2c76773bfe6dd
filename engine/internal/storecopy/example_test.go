package storecopy_test

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/storecopy"
	"github.com/motcua/motcua/engine/store"
)

func ExampleBackup() {
	ctx := context.Background()
	from := node.New(node.Config{Store: memory.New(memory.Config{}), Log: slog.Default(), LocalNow: time.Now})
	to := memory.New(memory.Config{})

	result, err := storecopy.Backup(ctx, from, to, nil, store.BackupOptions{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("districts:", result.Districts)
	fmt.Println("differences:", storecopy.Verify(ctx, to, result))
	// Output:
	// districts: 0
	// differences: <nil>
}
